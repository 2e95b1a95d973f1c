package com.example.ledger;

import io.jangada.raft.Bytes;
import io.jangada.sim.testkit.Simulation;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;

class LedgerSimulationTest {
    private static final List<String> ACCOUNTS = List.of("anna", "ben", "carla");

    @Test
    void keepsItsMoneyUnderFaults() {
        System.out.println(
                Simulation.of(Ledger::new)
                        .commands(LedgerSimulationTest::randomCommand)
                        .invariant("no money is lost or created", Ledger::isBalanced)
                        .run());
    }

    private static Bytes randomCommand(Random random) {
        String from = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
        String to = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
        int amount = random.nextInt(4); // 0 makes the command malformed.
        return random.nextInt(10) == 0
                ? new Command.Deposit(to, amount).encode()
                : new Command.Transfer(from, to, amount).encode();
    }
}

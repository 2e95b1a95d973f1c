package com.example.ledger;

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
                        .commands(Command.CODEC, LedgerSimulationTest::randomCommand)
                        .invariant("no money is lost or created", Ledger::isBalanced)
                        .run());
    }

    private static Command randomCommand(Random random) {
        String from = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
        String to = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
        int amount = 1 + random.nextInt(3);
        return random.nextInt(10) == 0
                ? new Command.Deposit(to, amount)
                : new Command.Transfer(from, to, amount);
    }
}

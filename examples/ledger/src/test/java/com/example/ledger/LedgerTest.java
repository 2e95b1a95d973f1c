package com.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.example.ledger.Ledger.Result;

import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

/** A state machine is a plain object, so its rules are tested without a cluster. */
class LedgerTest {
    private final Ledger ledger = new Ledger();
    private long index;

    private Result apply(String command) {
        return ledger.apply(++index, Command.parse(command));
    }

    @Test
    void transfersAtMostTheBalance() {
        apply("deposit anna 10");

        assertEquals(Result.INSUFFICIENT_FUNDS, apply("transfer anna ben 11"));
        assertEquals(Result.OK, apply("transfer anna ben 10"));
        assertEquals(Map.of("ben", 10L), ledger.balances());
    }

    @Test
    void declinesDepositThatWouldOverflow() {
        for (int i = 0; i < 9; i++) {
            assertEquals(Result.OK, apply("deposit anna 999999999999999999"));
        }
        assertEquals(Result.LEDGER_FULL, apply("deposit ben 999999999999999999"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "withdraw anna 1",
                "deposit anna",
                "deposit Anna 1",
                "deposit anna 1.5",
                "deposit anna 9999999999999999999",
                "transfer anna ben -1"
            })
    void codecRefusesMalformedCommand(String command) {
        assertThrows(
                IllegalArgumentException.class, () -> Command.CODEC.decode(Bytes.utf8(command)));
    }
}

package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;

import org.junit.jupiter.api.Test;

import java.util.List;

final class KeyLengthLimitTest {
    @Test
    void refusesOnlyPutsOfLongerKeysAtAnyDepth() {
        Key key = Key.of("12345");
        Txn inner = new Txn(List.of(), List.of(), List.of(Put.of(key, Value.EMPTY)));
        Txn nested = new Txn(List.of(), List.of(inner), List.of());
        assertThat(KeyLengthLimit.check(MemoryBudget.ofJvm(), nested, 4))
                .asString()
                .contains("keys above 4 bytes");
        assertThat(KeyLengthLimit.check(MemoryBudget.ofJvm(), nested, 5)).isNull();
        assertThat(KeyLengthLimit.check(MemoryBudget.ofJvm(), DeleteRange.of(KeyRange.of(key)), 4))
                .isNull();
    }
}

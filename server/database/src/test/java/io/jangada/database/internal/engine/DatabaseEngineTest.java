package io.jangada.database.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.store.Store;
import io.jangada.node.DurableStateMachine.Position;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;

final class DatabaseEngineTest {
    private boolean waitingForSpace;

    /** An engine whose writes fail the test where a real one would wait. */
    private StorageEngine engineOnDiskThatFills() {
        StorageEngine real = new MemoryEngineDirectory().create();
        return (StorageEngine)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {StorageEngine.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("isWaitingForSpace")) {
                                return waitingForSpace;
                            }
                            assertThat(waitingForSpace && method.getName().equals("write"))
                                    .as("a write would block the apply thread")
                                    .isFalse();
                            return method.invoke(real, arguments);
                        });
    }

    @Test
    void flushStartsOnlyWhenTheEngineAcceptsWritesAgain() {
        StorageEngine engine = engineOnDiskThatFills();
        DatabaseEngine database = new DatabaseEngine(engine, Store.open(engine, 16 << 20));
        database.commit(new Position(5, 1), AuthStore.State.INITIAL);

        waitingForSpace = true;
        database.flush();
        database.pollFlushes();
        assertThat(database.durableIndex()).isZero();

        waitingForSpace = false;
        database.pollFlushes();
        assertThat(database.durableIndex()).isEqualTo(5);
    }
}

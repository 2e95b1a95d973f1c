package io.jangada.database;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Fork;
import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.node.DurableStateMachine;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;

class RenumberedImageTest {

    private static final long NOW = 1_893_456_000_000L;

    private final DurableDatabase database =
            new DurableDatabase(new MemoryEngineDirectory(), 1 << 16);
    private long index;

    @AfterEach
    void close() {
        database.close();
    }

    private long apply(Command command) {
        Result _ = database.apply(++index, Commands.encode(command, Long.MAX_VALUE));
        database.commit(new DurableStateMachine.Position(index, 1));
        return database.store().revision();
    }

    private static Put put(String key) {
        return Put.of(Key.of(key), Value.EMPTY);
    }

    private long fork(long token, long unconfirmed) {
        return apply(
                new Fork(
                        token,
                        token,
                        History.Cause.FORCED,
                        NOW + 1000 * token,
                        Fork.Jump.SHORT,
                        unconfirmed));
    }

    private Result read(long revision) {
        return database.store().range(Range.of(KeyRange.ALL).at(revision));
    }

    private List<String> keysAt(long revision, long base) {
        return ((Result.RangeResult) read(revision))
                .kvs().stream()
                        .map(kv ->
                                "%s %d %d"
                                        .formatted(
                                                kv.key(),
                                                offset(kv.createRevision(), base),
                                                offset(kv.modRevision(), base)))
                        .toList();
    }

    /** Shows a revision after the jump as one above 100. */
    private static long offset(long revision, long base) {
        return revision > base ? 100 + revision - base : revision;
    }

    @Test
    void unconfirmedChangesMoveBehindTheJump() {
        database.clusterVersionRaised(4);
        apply(put("a"));
        apply(put("b"));
        apply(new Txn(List.of(), List.of(put("c"), put("a")), List.of()));
        apply(DeleteRange.of(KeyRange.of(Key.of("b"))));

        long first = fork(1, 2) - 2;

        assertThat(database.store().histories().all())
                .containsExactly(new History(1, 0, 1, 3, first, History.Cause.FORCED, NOW + 1000));
        assertThat(keysAt(3, first))
                .containsExactly("a 2 2", "b 3 3")
                .isEqualTo(keysAt(first, first));
        assertThat(read(4)).isEqualTo(Refusal.COMPACTED);
        assertThat(keysAt(first + 1, first)).containsExactly("a 2 101", "b 3 3", "c 101 101");
        assertThat(keysAt(first + 2, first)).containsExactly("a 2 101", "c 101 101");
        assertThat(
                        requireNonNull(database.store().history().changes(first + 1).peekVersion())
                                .key())
                .isEqualTo(Key.of("c"));
        assertThat(fork(1, 2)).as("a repeated fork").isEqualTo(first + 2);
    }

    @Test
    void renumberingTakesACompactionAlongAndEndsAtTheLastJump() {
        apply(put("a"));
        long earlier = fork(1, 0);
        apply(new Compact(apply(put("a"))));

        long last = fork(2, 50);

        assertThat(database.store().histories().all().getLast().forkRevision()).isEqualTo(earlier);
        assertThat(database.store().compactRevision()).isEqualTo(last);
        assertThat(keysAt(last, last - 1)).containsExactly("a 2 101");
    }
}

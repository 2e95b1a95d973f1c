package io.jangada.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Tests applying log entries to the store, and that garbage collection keeps up. */
class DatabaseTest {

    private static final long QUOTA = 1 << 20;

    private final Database database = new Database();
    private long index;

    @Test
    void appliesEntryAndReturnsItsResult() {
        assertThat(apply(put("1"))).isEqualTo(new Result.PutResult(2, null));
        Result.RangeResult read = (Result.RangeResult) database.store().range(read());
        assertThat(read.kvs()).extracting(KeyValue::value).containsExactly(Value.of("1"));
    }

    @Test
    void maintainAloneFreesCompactedVersions() {
        for (int i = 0; i < 3000; i++) {
            assertThat(apply(put("1"))).isInstanceOf(Result.PutResult.class);
        }
        assertThat(apply(new Compact(3001))).isInstanceOf(Result.CompactResult.class);
        database.applied(3001);
        assertThat(database.maintain()).as("more to remove after one step").isTrue();
        while (database.maintain()) {}
        assertThat(database.store().collectGarbage(0)).as("more to remove").isFalse();
    }

    @Test
    void returnsExpectedFailureAsValue() {
        assertThat(apply(new Compact(7))).isEqualTo(Refusal.FUTURE_REVISION);
    }

    @Test
    void throwsOnMalformedEntry() {
        assertThatThrownBy(() -> database.apply(1, Bytes.utf8("hello")))
                .isInstanceOf(MalformedCommand.class);
        assertThatThrownBy(() -> database.apply(1, Bytes.EMPTY))
                .isInstanceOf(MalformedCommand.class);
        assertThat(database.store().revision()).isEqualTo(1);
    }

    @Test
    void usesQuotaStoredInCommand() {
        Database small = new Database();
        Bytes command = Commands.encode(put("1"), 100);
        assertThat(small.apply(1, command)).isEqualTo(Refusal.NO_SPACE);
        assertThat(database.apply(1, command)).isEqualTo(Refusal.NO_SPACE);
        assertThat(small.store().isFull()).isTrue();
    }

    @Test
    void membersThatApplySameEntriesAgree() {
        for (int seed = 0; seed < 50; seed++) {
            RandomCommands samples = new RandomCommands(seed);
            Database one = new Database();
            Database other = new Database();
            List<Object> ones = new ArrayList<>();
            List<Object> others = new ArrayList<>();
            for (int i = 1; i <= 100; i++) {
                Bytes entry = Commands.encode(samples.command(), QUOTA);
                ones.add(one.apply(i, entry));
                others.add(other.apply(i, entry));
                other.store().collectGarbage(100);
                assertThat(one.store().bytes()).isEqualTo(other.store().bytes());
            }
            assertThat(ones).isEqualTo(others);
            assertThat(one.store().range(Range.of(KeyRange.ALL)))
                    .isEqualTo(other.store().range(Range.of(KeyRange.ALL)));
        }
    }

    /**
     * Fills, empties and compacts the store repeatedly. One cycle needs three collection steps per
     * key: one for its put and two for its tombstone. The backlog must stay below two cycles.
     */
    @Test
    void garbageCollectionKeepsUpWithWrites() {
        int cycles = 30;
        for (int cycle = 0; cycle < cycles; cycle++) {
            for (int txn = 0; txn < 20; txn++) {
                apply(puts(txn));
            }
            apply(DeleteRange.of(KeyRange.ALL));
            apply(new Compact(database.store().revision()));
            database.applied(1);
        }
        int left = 0;
        while (database.store().collectGarbage(1)) {
            left++;
        }
        assertThat(left).isPositive().isLessThan(2 * 3 * 20 * 100);
    }

    /** Compacted versions are freed in write order, so small ones can hold up large ones. */
    @Test
    void largeValuesDoNotPileUpBehindSmallOnes() {
        for (int txn = 0; txn < 30; txn++) {
            apply(puts(txn));
        }
        apply(DeleteRange.of(KeyRange.ALL));
        apply(new Compact(database.store().revision()));
        byte[] large = new byte[100_000];
        for (int i = 0; i < 100; i++) {
            assertThat(apply(Put.of(Key.of("a"), Value.copyOf(ByteBuffer.wrap(large)))))
                    .isInstanceOf(Result.PutResult.class);
            apply(new Compact(database.store().revision()));
            database.applied(1);
        }
        int left = 0;
        while (database.store().collectGarbage(1)) {
            left++;
        }
        assertThat(left).isLessThan(500);
    }

    private static Txn puts(int number) {
        List<Operation> puts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            puts.add(Put.of(Key.of(number + "/" + i), Value.EMPTY));
        }
        return new Txn(List.of(), puts, List.of());
    }

    private Result apply(Command command) {
        return database.apply(++index, Commands.encode(command, QUOTA));
    }

    private static Put put(String value) {
        return Put.of(Key.of("a"), Value.of(value));
    }

    private static Range read() {
        return Range.of(KeyRange.of(Key.of("a")));
    }
}

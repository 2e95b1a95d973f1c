package io.jangada.simtools.load;

import static io.jangada.simtools.load.ClientLoad.encode;

import io.jangada.kv.Compare;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Generates the commands of {@link SessionLoad}. No two are equal, and large commands and responses
 * leave the store small, so that frequent snapshots stay cheap.
 */
final class SessionCommands {
    static final int COMMAND_BYTES_MAX = 64 << 10;

    private static final long MISSING_LEASE = 7;
    private static final int KEYS = 4;

    /** A transaction gets a large response by reading this key several times. */
    private static final Key LARGE_KEY = Key.of("large");

    private static final Value LARGE_VALUE = Value.of("x".repeat(4 << 10));
    private static final int READS_BEYOND_CACHE =
            SessionLimits.RESPONSE_BYTES_MAX / LARGE_VALUE.size();

    private final Choice choice;
    private final int entryBytesMax;
    private long count;

    SessionCommands(Choice choice, int entryBytesMax) {
        this.choice = choice;
        this.entryBytesMax = entryBytesMax;
    }

    Bytes next() {
        int kind = choice.below(200);
        if (kind < 2) {
            return fragmented();
        }
        if (kind < 4) {
            return withReads(READS_BEYOND_CACHE);
        }
        if (kind < 6) {
            return withReads(1 + choice.below(3));
        }
        if (kind < 12) {
            return encode(put(MISSING_LEASE));
        }
        return kind < 60 ? encode(txn(Value.of("v" + choice.below(10)), List.of())) : put();
    }

    Bytes put() {
        return encode(put(0));
    }

    /** Returns a command whose response is just below the limit of one cached response. */
    Bytes withLargestCachedResponse() {
        return withReads(READS_BEYOND_CACHE - 1);
    }

    private Bytes fragmented() {
        int bytes = (int) choice.between(entryBytesMax, 3L * entryBytesMax);
        return encode(txn(Value.of("v5" + "x".repeat(bytes)), List.of()));
    }

    private Bytes withReads(int reads) {
        List<Operation> operations = new ArrayList<>();
        operations.add(Put.of(LARGE_KEY, LARGE_VALUE));
        operations.addAll(Collections.nCopies(reads, Range.of(KeyRange.of(LARGE_KEY))));
        return encode(txn(Value.of("v5"), operations));
    }

    /** Both branches write, and a key's current value decides which is taken. */
    private Txn txn(Value threshold, List<Operation> more) {
        Compare compare = Compare.of(KeyRange.of(key()), Compare.Relation.LESS, threshold);
        List<Operation> branch = new ArrayList<>(more);
        branch.add(put(0));
        return new Txn(List.of(compare), branch, branch);
    }

    private Put put(long lease) {
        count++;
        return new Put(key(), Value.of("v" + count % 10 + "." + count), lease, true, false, false);
    }

    private Key key() {
        return Key.of("k" + choice.below(KEYS));
    }
}

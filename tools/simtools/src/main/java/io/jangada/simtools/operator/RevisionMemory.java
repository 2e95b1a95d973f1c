package io.jangada.simtools.operator;

import io.jangada.kv.KeyValue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What each revision has meant to any client, in any cluster. Checks FK1, and FK7 for compactions.
 */
final class RevisionMemory {
    private final Fleet fleet;
    private final Map<Long, List<KeyValue>> states = new HashMap<>();
    private final Map<Long, KeyValue> writes = new HashMap<>();
    private final Set<Long> excused = new HashSet<>();
    private final Set<Long> compactions = new HashSet<>();

    RevisionMemory(Fleet fleet) {
        this.fleet = fleet;
    }

    /** Notes a revision that was handed out again where no member could know that. */
    void excuse(long revision) {
        excused.add(revision);
    }

    boolean isExcused(long revision) {
        return excused.contains(revision);
    }

    void noteCompaction(long revision) {
        compactions.add(revision);
    }

    /**
     * A compaction that succeeds at a lost revision discards more than any client has asked for.
     */
    void checkCompacted(long compactRevision) {
        fleet.require(
                compactions.contains(compactRevision),
                "FK7",
                () -> "no client has asked for the compaction at " + compactRevision);
    }

    /** Takes all keys as of a revision. */
    void observe(long revision, List<KeyValue> keys) {
        remember(states, revision, keys);
        keys.forEach(this::observe);
    }

    void observe(KeyValue write) {
        remember(writes, write.modRevision(), write);
    }

    private <T> void remember(Map<Long, T> meanings, long revision, T meaning) {
        T earlier = meanings.putIfAbsent(revision, meaning);
        fleet.require(
                earlier == null || earlier.equals(meaning) || isExcused(revision),
                "FK1",
                () -> "revision %d was %s, and is now %s".formatted(revision, earlier, meaning));
    }
}

package io.jangada.simtools.operator;

import io.jangada.kv.KeyValue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What each revision has meant to any client, in any cluster. Checks FK1. */
final class RevisionMemory {
    private final Fleet fleet;
    private final Map<Long, List<KeyValue>> states = new HashMap<>();
    private final Map<Long, KeyValue> writes = new HashMap<>();
    private final Set<Long> excused = new HashSet<>();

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

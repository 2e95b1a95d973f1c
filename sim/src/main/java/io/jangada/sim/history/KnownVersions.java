package io.jangada.sim.history;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The versions of each key, as far as a history reveals which write created each revision. */
final class KnownVersions {
    private final Map<String, TreeMap<Long, KeyChange>> versionsByKey = new HashMap<>();
    private final List<Long> knownRevisions = new ArrayList<>();

    /** The changes that clients read from revisions whose writer is unknown. */
    private final Map<Long, List<KeyChange>> observedChanges = new HashMap<>();

    /**
     * The writes with an unknown outcome, by key. Each may have created a revision whose writer is
     * unknown.
     */
    private final Map<String, List<ClientOperation>> indeterminateByKey = new HashMap<>();

    private final List<Long> indeterminateInvocations = new ArrayList<>();

    /** Records the changes of a revision. Revisions must be added in ascending order. */
    void add(long revision, List<KeyChange> changes) {
        knownRevisions.add(revision);
        for (KeyChange change : changes) {
            versionsByKey
                    .computeIfAbsent(change.key(), ignored -> new TreeMap<>())
                    .put(revision, change);
        }
    }

    /**
     * Records a write with an unknown outcome. Writes must be added in the order of their
     * invocation.
     */
    void addIndeterminate(ClientOperation operation) {
        indeterminateInvocations.add(operation.invoked());
        for (KeyChange change : operation.request().changes()) {
            indeterminateByKey
                    .computeIfAbsent(change.key(), ignored -> new ArrayList<>())
                    .add(operation);
        }
    }

    /** Returns how many revisions in (from, to] have no known writer. */
    long countUnexplained(long from, long to) {
        return to - from - (countKnownUpTo(to) - countKnownUpTo(from));
    }

    /** Returns how many writes with an unknown outcome were invoked up to this time. */
    long countIndeterminateUpTo(long time) {
        return countAtMost(indeterminateInvocations, time);
    }

    private long countKnownUpTo(long revision) {
        return countAtMost(knownRevisions, revision);
    }

    /** Returns how many elements are at most {@code bound}. */
    private static int countAtMost(List<Long> sorted, long bound) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle) <= bound) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the state of the key at this revision, or null if it is uncertain. */
    @Nullable Read certainState(String key, long revision) {
        if (indeterminateByKey.containsKey(key)
                && countUnexplained(lastChangeRevision(key, revision), revision) > 0) {
            return null;
        }
        Map.Entry<Long, KeyChange> last = last(key, revision);
        return last == null || last.getValue().value() == null
                ? Read.absent(key)
                : new Read(key, last.getValue().value(), last.getKey());
    }

    /**
     * Returns whether {@code read} is possible at this revision, for a key whose state is
     * uncertain.
     */
    boolean isPossible(Read read, long revision, ClientOperation reader) {
        Map.Entry<Long, KeyChange> last = last(read.key(), revision);
        KeyChange change = new KeyChange(read.key(), read.value());
        boolean seen = last == null ? read.value() == null : last.getValue().equals(change);
        return read.value() == null
                ? seen || hasIndeterminateWriter(List.of(change), reader)
                : seen && last != null && last.getKey() == read.modRevision();
    }

    /**
     * Records what {@code reader} saw of a revision whose writer is unknown. Returns false if no
     * single write with an unknown outcome can have made all the changes seen of that revision.
     */
    boolean recordRead(Read read, ClientOperation reader) {
        KeyChange change = new KeyChange(read.key(), read.value());
        List<KeyChange> changes =
                observedChanges.computeIfAbsent(read.modRevision(), ignored -> new ArrayList<>());
        if (changes.contains(change)) {
            return true;
        }
        changes.add(change);
        versionsByKey
                .computeIfAbsent(read.key(), ignored -> new TreeMap<>())
                .put(read.modRevision(), change);
        return hasIndeterminateWriter(changes, reader);
    }

    /** Returns the last known revision, up to {@code revision}, that changed the key. */
    long lastChangeRevision(String key, long revision) {
        Map.Entry<Long, KeyChange> last = last(key, revision);
        return last == null ? ClientHistory.FIRST_REVISION : last.getKey();
    }

    private Map.@Nullable Entry<Long, KeyChange> last(String key, long revision) {
        TreeMap<Long, KeyChange> versions = versionsByKey.get(key);
        return versions == null ? null : versions.floorEntry(revision);
    }

    private boolean hasIndeterminateWriter(List<KeyChange> changes, ClientOperation reader) {
        for (ClientOperation operation :
                indeterminateByKey.getOrDefault(changes.getFirst().key(), List.of())) {
            if (operation.invoked() > reader.returned()) {
                return false;
            }
            if (operation.request().changes().containsAll(changes)) {
                return true;
            }
        }
        return false;
    }
}

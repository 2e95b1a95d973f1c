package io.jangada.sim.testkit;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Map;

/**
 * How two replays of the same commands differ, at the indexes that both recorded. Each component
 * describes the first difference of its kind, or is null.
 *
 * @param reordered whether the first snapshots that differ hold the same bytes in another order
 * @param cause the exception with which only one of the replays ended
 */
record Difference(
        @Nullable String result,
        @Nullable String view,
        @Nullable String failure,
        @Nullable String snapshot,
        boolean reordered,
        @Nullable Throwable cause) {

    /** Returns null if the replays agree. */
    static @Nullable Difference between(Replay first, Replay second) {
        String view = null;
        String snapshot = null;
        boolean reordered = false;
        for (Map.Entry<Long, Replay.State> entry : first.states.entrySet()) {
            Replay.State one = entry.getValue();
            Replay.State other = second.states.get(entry.getKey());
            if (other == null) {
                continue;
            }
            if (view == null && !one.view().matches(other.view())) {
                view = ofValues("The state at index " + entry.getKey(), one.view(), other.view());
            }
            Bytes ours = one.snapshot();
            Bytes theirs = other.snapshot();
            if (snapshot == null && ours != null && theirs != null && !ours.equals(theirs)) {
                snapshot = ofSnapshots(entry.getKey(), ours, theirs);
                reordered = Arrays.equals(sorted(ours), sorted(theirs));
            }
        }
        String result = firstResult(first, second);
        Replay failed = failedAlone(first, second);
        Defect defect = failed == null ? null : failed.failure;
        if (defect == null) {
            return result == null && view == null && snapshot == null
                    ? null
                    : new Difference(result, view, null, snapshot, reordered, null);
        }
        String failure =
                "Only the %s fails: %s %s"
                        .formatted(
                                first.equals(failed) ? "first" : "second",
                                defect.headline(),
                                defect.evidence);
        return new Difference(result, view, failure, snapshot, reordered, defect.getCause());
    }

    private static @Nullable String firstResult(Replay first, Replay second) {
        for (Map.Entry<Long, Value> entry : first.results.entrySet()) {
            Value other = second.results.get(entry.getKey());
            if (other != null && !entry.getValue().matches(other)) {
                return ofResults(entry.getKey(), entry.getValue(), other);
            }
        }
        return null;
    }

    /** Returns the replay that failed at an index that the other one passed, or null. */
    private static @Nullable Replay failedAlone(Replay first, Replay second) {
        if (first.failure != null && (second.failure == null || second.index > first.index)) {
            return first;
        }
        if (second.failure != null && (first.failure == null || first.index > second.index)) {
            return second;
        }
        return null;
    }

    private static byte[] sorted(Bytes bytes) {
        byte[] array = bytes.toArray();
        Arrays.sort(array);
        return array;
    }

    static String ofResults(long index, Value first, Value second) {
        return ofValues("The result of the command at index " + index, first, second);
    }

    private static String ofValues(String what, Value first, Value second) {
        return pair(what, first.contrast(second), second.contrast(first));
    }

    static String ofSnapshots(long index, Bytes first, Bytes second) {
        return pair(
                "The snapshot at index " + index,
                Printable.contrast(first, second),
                Printable.contrast(second, first));
    }

    private static String pair(String what, String first, String second) {
        return what + " differs:\n    first:  " + first + "\n    second: " + second;
    }

    /** Whether nothing but the bytes of snapshots differs. */
    boolean isOnlyInSnapshots() {
        return result == null && view == null && failure == null;
    }

    /** Whether nothing but results differs. */
    boolean isOnlyInResults() {
        return snapshot == null && view == null && failure == null;
    }

    /** Describes the kind of difference that says most to the application's author. */
    String describe() {
        return failure != null
                ? failure
                : view != null ? view : result != null ? result : String.valueOf(snapshot);
    }
}

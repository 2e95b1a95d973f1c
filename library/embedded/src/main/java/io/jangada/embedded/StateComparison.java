package io.jangada.embedded;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The result of {@link RaftNode#compareStates}. Members are named by their ids.
 *
 * @param index the log index at which the members have hashed their states; 0 if none has
 * @param digests the SHA-256 of each member's snapshot, in hexadecimal
 * @param differing the members whose digest is not that of a majority of the voters. If the digests
 *     differ and none has a majority, these are all members with a digest
 * @param unanswered the members without a digest, each with a reason whose wording may change
 */
public record StateComparison(
        long index,
        SortedMap<Long, String> digests,
        SortedSet<Long> differing,
        SortedMap<Long, String> unanswered) {

    /** Copies the collections. */
    public StateComparison {
        digests = Collections.unmodifiableSortedMap(new TreeMap<>(digests));
        differing = Collections.unmodifiableSortedSet(new TreeSet<>(differing));
        unanswered = Collections.unmodifiableSortedMap(new TreeMap<>(unanswered));
    }

    /** Returns true only if every member has answered, and all have the same state. */
    public boolean isConsistent() {
        return differing.isEmpty() && unanswered.isEmpty();
    }

    /** Returns the result for an operator: one line, and one more for each member. */
    @Override
    public String toString() {
        String verdict;
        if (isConsistent()) {
            verdict = "all members have the same state at index " + index;
        } else if (differing.isEmpty()) {
            verdict =
                    "members %s did not answer, so the comparison is incomplete"
                            .formatted(unanswered.keySet());
        } else if (differing.size() == digests.size()) {
            verdict = "the states differ at index %d, and none has a majority".formatted(index);
        } else {
            verdict = "members %s differ from the majority at index %d".formatted(differing, index);
        }
        SortedMap<Long, String> lines = new TreeMap<>(digests);
        lines.putAll(unanswered);
        StringBuilder text = new StringBuilder(verdict);
        lines.forEach((id, line) -> text.append("\n  member %d: %s".formatted(id, line)));
        return text.toString();
    }
}

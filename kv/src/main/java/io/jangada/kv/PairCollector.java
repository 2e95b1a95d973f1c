package io.jangada.kv;

import java.util.List;

/** Builds the list of pairs of one result, and reads their values only at the end, if at all. */
interface PairCollector {

    /** Adds a pair that the budget has counted. */
    void add(Version version);

    /** Adds a pair that the budget has not counted, as {@link #sortAndLimit} may yet drop it. */
    default void addCandidate(Version version) {
        add(version);
    }

    int size();

    /** The sort is stable, so keys that compare equal stay in key order. */
    void sortAndLimit(Range.Sort sort, int limit);

    /** Counts the remaining candidates against the budget. */
    void countCandidates();

    /** Returns the list, which may pin {@code revision}. That must be readable by the caller. */
    List<KeyValue> finish(long revision);

    /** Returns a list that pins nothing itself, and is readable while {@code pin} is open. */
    default List<KeyValue> finishUnder(Pin pin) {
        return finish(pin.revision());
    }
}

package io.jangada.kv.internal.mvcc;

import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;

import java.util.List;

/** Builds the list of pairs of one result, and reads their values only at the end, if at all. */
public interface PairCollector {

    /** Adds a pair that the budget has counted. */
    void add(KeyVersion version);

    /** Adds a pair that the budget has not counted, as {@link #sortAndLimit} may yet drop it. */
    void addCandidate(KeyVersion version);

    int size();

    /** The sort is stable, so keys that compare equal stay in key order. */
    void sortAndLimit(Range.Sort sort, int limit);

    /** Counts the remaining candidates against the budget. */
    void countCandidates();

    /** Returns the list, which may pin {@code revision}. That must be readable by the caller. */
    List<KeyValue> finish(long revision);

    /** Returns a list that pins nothing itself, and is readable while {@code pin} is open. */
    List<KeyValue> finishUnder(RevisionPin pin);
}

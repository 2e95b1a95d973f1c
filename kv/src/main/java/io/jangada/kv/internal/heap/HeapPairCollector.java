package io.jangada.kv.internal.heap;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Value;
import io.jangada.kv.internal.mvcc.KeyVersion;
import io.jangada.kv.internal.mvcc.PairCollector;
import io.jangada.kv.internal.mvcc.Ranges;
import io.jangada.kv.internal.mvcc.ResultMeter;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/** Collects versions that are on the heap anyway, at the cost of one reference each. */
final class HeapPairCollector implements PairCollector {

    private final ResultMeter budget;
    private final boolean keysOnly;
    private final List<KeyValue> kvs = new ArrayList<>();

    HeapPairCollector(ResultMeter budget, boolean keysOnly) {
        this.budget = budget;
        this.keysOnly = keysOnly;
    }

    @Override
    public void add(KeyVersion version) {
        kvs.add((KeyValue) version);
    }

    @Override
    public int size() {
        return kvs.size();
    }

    @Override
    public void sortAndLimit(Range.Sort sort, int limit) {
        kvs.sort(Ranges.comparator(sort));
        kvs.subList(Math.min(limit, kvs.size()), kvs.size()).clear();
    }

    @Override
    public void countCandidates() {
        kvs.forEach(kv -> budget.tryAdd(kv, keysOnly));
    }

    @Override
    public List<KeyValue> finish(long revision) {
        List<KeyValue> found = List.copyOf(kvs);
        return keysOnly ? new KeysOnly(found) : found;
    }

    /** Hides the values of stored versions. */
    private static final class KeysOnly extends AbstractList<KeyValue> implements RandomAccess {
        private final List<KeyValue> versions;

        KeysOnly(List<KeyValue> versions) {
            this.versions = versions;
        }

        @Override
        public KeyValue get(int index) {
            return KeyVersion.withValue(versions.get(index), Value.EMPTY);
        }

        @Override
        public int size() {
            return versions.size();
        }
    }
}

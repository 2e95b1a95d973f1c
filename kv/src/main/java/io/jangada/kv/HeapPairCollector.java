package io.jangada.kv;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/** Collects versions that are on the heap anyway, at the cost of one reference each. */
final class HeapPairCollector implements PairCollector {

    private final ResultBudget budget;
    private final boolean keysOnly;
    private final List<KeyValue> kvs = new ArrayList<>();

    HeapPairCollector(ResultBudget budget, boolean keysOnly) {
        this.budget = budget;
        this.keysOnly = keysOnly;
    }

    @Override
    public void add(Version version) {
        kvs.add((KeyValue) version);
    }

    @Override
    public int size() {
        return kvs.size();
    }

    @Override
    public void sortAndLimit(Range.Sort sort, int limit) {
        kvs.sort(sort.comparator());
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
            return versions.get(index).withoutValue();
        }

        @Override
        public int size() {
            return versions.size();
        }
    }
}

package io.jangada.kv.internal.command;

import io.jangada.kv.Compare;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Operation;
import io.jangada.kv.Txn;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.view.RevisionView;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Evaluates the range compares of one transaction in at most one pass over the store for each
 * compare target. Every member has to evaluate them on its apply thread, and a transaction may hold
 * hundreds that each cover the whole store.
 *
 * <p>The bounds of all compares cut the key space into segments. A segment is read when a compare
 * first needs it, and later compares use its summary.
 */
final class RangeCompares implements Predicate<Compare> {

    /** Up to this many range compares are cheaper to evaluate directly. */
    private static final int DIRECT_MAX = 2;

    /**
     * The live keys of one segment, as seen by one compare target. It holds {@linkplain #rank
     * ranks} rather than keys or values, which may be large.
     *
     * @param min above {@code max} if the segment has no live key
     * @param matched the ranks of the operands that some key is equal to
     */
    private record Summary(int min, int max, NavigableSet<Integer> matched) {}

    private final RevisionView view;
    private final List<Compare> compares;
    private final TreeSet<Key> bounds = new TreeSet<>();
    private final Map<Compare.Target, TreeMap<Key, Summary>> summaries =
            new EnumMap<>(Compare.Target.class);
    private final Map<Compare.Target, List<KeyVersion>> operands =
            new EnumMap<>(Compare.Target.class);

    private RangeCompares(RevisionView view, List<Compare> compares) {
        this.view = view;
        this.compares = compares;
        for (Compare compare : compares) {
            KeyInterval interval = KeyInterval.of(compare.keyRange());
            bounds.add(interval.start());
            if (interval.end() != null) {
                bounds.add(interval.end());
            }
        }
    }

    /** Returns a test for the compares of {@code txn} and of the transactions nested in it. */
    static Predicate<Compare> of(Txn txn, RevisionView view) {
        List<Compare> compares = new ArrayList<>();
        collect(txn, compares);
        return compares.size() <= DIRECT_MAX ? view::evaluate : new RangeCompares(view, compares);
    }

    private static void collect(Txn txn, List<Compare> into) {
        for (int i = 0; i < txn.compares().size(); i++) {
            Compare compare = txn.compares().get(i);
            if (!compare.keyRange().isSingleKey()) {
                into.add(compare);
            }
        }
        collect(txn.success(), into);
        collect(txn.failure(), into);
    }

    private static void collect(List<Operation> branch, List<Compare> into) {
        for (int i = 0; i < branch.size(); i++) {
            if (branch.get(i) instanceof Txn nested) {
                collect(nested, into);
            }
        }
    }

    @Override
    public boolean test(Compare compare) {
        KeyInterval interval = KeyInterval.of(compare.keyRange());
        if (compare.keyRange().isSingleKey() || interval.isEmpty()) {
            return view.evaluate(compare);
        }
        int operand = rank(compare.target(), operand(compare));
        boolean any = false;
        Key start = interval.start();
        while (start != null && !Objects.equals(start, interval.end())) {
            Summary summary = summary(compare.target(), start);
            if (summary.min <= summary.max) {
                any = true;
                int min = Integer.compare(summary.min, operand);
                int max = Integer.compare(summary.max, operand);
                boolean holds =
                        switch (compare.relation()) {
                            case EQUAL -> min == 0 && max == 0;
                            case GREATER -> min > 0;
                            case LESS -> max < 0;
                            case NOT_EQUAL -> !summary.matched.contains(operand);
                        };
                if (!holds) {
                    return false;
                }
            }
            start = bounds.higher(start);
        }
        return any || RevisionView.evaluateOnMissingKey(compare);
    }

    private Summary summary(Compare.Target target, Key start) {
        return summaries
                .computeIfAbsent(target, ignored -> new TreeMap<>())
                .computeIfAbsent(start, ignored -> summarize(target, start));
    }

    private Summary summarize(Compare.Target target, Key start) {
        TreeSet<Integer> matched = new TreeSet<>();
        int min = Integer.MAX_VALUE;
        int max = -1;
        for (KeyVersion kv :
                view.live(new KeyInterval(start, bounds.higher(start)), Long.MAX_VALUE)) {
            int rank = rank(target, target == Compare.Target.VALUE ? view.versions().load(kv) : kv);
            min = Math.min(min, rank);
            max = Math.max(max, rank);
            if (rank % 2 == 1) {
                matched.add(rank);
            }
        }
        return new Summary(min, max, matched);
    }

    /**
     * The place of a version among the sorted operands of a target: {@code 2i + 1} if it is equal
     * to operand i, and {@code 2i} if it lies just before that one.
     */
    private int rank(Compare.Target target, KeyVersion version) {
        List<KeyVersion> sorted = operands.computeIfAbsent(target, this::sortOperands);
        int found = Collections.binarySearch(sorted, version, order(target));
        return found >= 0 ? 2 * found + 1 : 2 * (-found - 1);
    }

    private List<KeyVersion> sortOperands(Compare.Target target) {
        TreeSet<KeyVersion> distinct = new TreeSet<>(order(target));
        for (Compare compare : compares) {
            if (compare.target() == target) {
                distinct.add(operand(compare));
            }
        }
        return List.copyOf(distinct);
    }

    /** Returns the operand in the shape of a stored version, so that one comparator orders both. */
    private static KeyValue operand(Compare compare) {
        long number = compare.number();
        return new KeyValue(Key.EMPTY, number, number, number, compare.value(), number);
    }

    private static Comparator<KeyVersion> order(Compare.Target target) {
        return switch (target) {
            case VERSION -> Comparator.comparingLong(KeyVersion::version);
            case CREATE -> Comparator.comparingLong(KeyVersion::createRevision);
            case MOD -> Comparator.comparingLong(KeyVersion::modRevision);
            case LEASE -> Comparator.comparingLong(KeyVersion::lease);
            case VALUE -> Comparator.comparing(each -> ((KeyValue) each).value());
        };
    }
}

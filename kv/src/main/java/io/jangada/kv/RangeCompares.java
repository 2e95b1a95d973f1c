package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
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
     * The live keys of one segment, as seen by one compare target.
     *
     * @param min null if the segment has no live key, and so is {@code max}
     * @param matched the operands of {@code NOT_EQUAL} compares that some key is equal to
     */
    private record Summary(
            @Nullable KeyValue min, @Nullable KeyValue max, NavigableSet<KeyValue> matched) {}

    private final RevisionView view;
    private final List<Compare> compares;
    private final TreeSet<Key> bounds = new TreeSet<>();
    private final Map<Compare.Target, TreeMap<Key, Summary>> summaries =
            new EnumMap<>(Compare.Target.class);

    private RangeCompares(RevisionView view, List<Compare> compares) {
        this.view = view;
        this.compares = compares;
        for (Compare compare : compares) {
            KeyInterval interval = KeyInterval.of(compare.span());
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
        for (Compare compare : txn.compares()) {
            if (!compare.span().isSingleKey()) {
                into.add(compare);
            }
        }
        collect(txn.success(), into);
        collect(txn.failure(), into);
    }

    private static void collect(List<Operation> branch, List<Compare> into) {
        for (Operation operation : branch) {
            if (operation instanceof Txn nested) {
                collect(nested, into);
            }
        }
    }

    @Override
    public boolean test(Compare compare) {
        KeyInterval interval = KeyInterval.of(compare.span());
        if (compare.span().isSingleKey() || interval.isEmpty()) {
            return view.evaluate(compare);
        }
        Comparator<KeyValue> order = order(compare.target());
        KeyValue operand = operand(compare);
        boolean any = false;
        Key start = interval.start();
        while (start != null && !Objects.equals(start, interval.end())) {
            Summary summary = summary(compare.target(), start);
            if (summary.min != null && summary.max != null) {
                any = true;
                int min = order.compare(summary.min, operand);
                int max = order.compare(summary.max, operand);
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
        Comparator<KeyValue> order = order(target);
        TreeSet<KeyValue> operands = new TreeSet<>(order);
        for (Compare compare : compares) {
            if (compare.target() == target && compare.relation() == Compare.Relation.NOT_EQUAL) {
                operands.add(operand(compare));
            }
        }
        TreeSet<KeyValue> matched = new TreeSet<>(order);
        KeyValue min = null;
        KeyValue max = null;
        for (KeyHistory history :
                view.keyIndex().in(new KeyInterval(start, bounds.higher(start)))) {
            KeyValue kv = view.liveVersion(history);
            if (kv == null) {
                continue;
            }
            min = min == null || order.compare(kv, min) < 0 ? kv : min;
            max = max == null || order.compare(kv, max) > 0 ? kv : max;
            if (operands.remove(kv)) {
                matched.add(kv);
            }
        }
        return new Summary(min, max, matched);
    }

    /** Returns the operand in the shape of a stored version, so that one comparator orders both. */
    private static KeyValue operand(Compare compare) {
        long number = compare.number();
        return new KeyValue(Key.EMPTY, number, number, number, compare.value(), number);
    }

    private static Comparator<KeyValue> order(Compare.Target target) {
        return switch (target) {
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD -> Comparator.comparingLong(KeyValue::modRevision);
            case LEASE -> Comparator.comparingLong(KeyValue::lease);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
    }
}

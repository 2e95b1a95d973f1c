package io.jangada.kv.internal.disk;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * A stable merge sort of items that are loaded on demand. A merge holds one item of each of its
 * runs, and takes as many runs as the memory allows, so small items are loaded about twice each.
 */
final class ExternalSort<T> {

    /** Sorted positions of {@link #items}, from {@code start} up to {@code end}. */
    private record Run(int start, int end, int largestItemBytes) {}

    private record Head<T>(T item, int position, int end) {}

    private final IntFunction<T> load;
    private final Comparator<Head<T>> order;
    private final int[] items;
    private final long bytesMax;

    private ExternalSort(
            IntFunction<T> load, Comparator<? super T> itemOrder, int count, long bytesMax) {
        this.items = IntStream.range(0, count).toArray();
        this.bytesMax = bytesMax;
        this.load = load;
        this.order =
                Comparator.<Head<T>, T>comparing(Head::item, itemOrder)
                        .thenComparingInt(Head::position);
    }

    /**
     * Returns the numbers from 0 to {@code count}, exclusive, in the order of their items.
     *
     * @param bytes the memory of each item when it is loaded
     * @param bytesMax the memory for loaded items; two are loaded even if they need more
     */
    static <T> int[] sort(
            int count,
            IntFunction<T> load,
            Comparator<? super T> order,
            IntUnaryOperator bytes,
            long bytesMax) {
        ExternalSort<T> sort = new ExternalSort<>(load, order, count, bytesMax);
        List<Run> runs =
                sort.mergeAll(count, item -> new Run(item, item + 1, bytes.applyAsInt(item)));
        while (runs.size() > 1) {
            runs = sort.mergeAll(runs.size(), runs::get);
        }
        return sort.items;
    }

    /** Merges each group of consecutive runs that fits the memory, and returns the longer runs. */
    private List<Run> mergeAll(int count, IntFunction<Run> runs) {
        List<Run> longer = new ArrayList<>();
        List<Run> group = new ArrayList<>();
        long groupBytes = 0;
        for (int number = 0; number < count; number++) {
            Run run = runs.apply(number);
            if (group.size() >= 2 && groupBytes + run.largestItemBytes > bytesMax) {
                longer.add(merge(group));
                group.clear();
                groupBytes = 0;
            }
            group.add(run);
            groupBytes += run.largestItemBytes;
        }
        if (!group.isEmpty()) {
            longer.add(merge(group));
        }
        return longer;
    }

    private Run merge(List<Run> group) {
        PriorityQueue<Head<T>> heads = new PriorityQueue<>(group.size(), order);
        int largest = 0;
        for (Run run : group) {
            heads.add(new Head<>(load.apply(items[run.start]), run.start, run.end));
            largest = Math.max(largest, run.largestItemBytes);
        }
        Run all = new Run(group.getFirst().start, group.getLast().end, largest);
        int[] merged = new int[all.end - all.start];
        for (int filled = 0; filled < merged.length; filled++) {
            Head<T> first = heads.remove();
            merged[filled] = items[first.position];
            int next = first.position + 1;
            if (next < first.end) {
                heads.add(new Head<>(load.apply(items[next]), next, first.end));
            }
        }
        System.arraycopy(merged, 0, items, all.start, merged.length);
        return all;
    }
}

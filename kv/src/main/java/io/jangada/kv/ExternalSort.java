package io.jangada.kv;

import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;

/**
 * A stable merge sort of items that are loaded on demand. A merge holds one item of each of its
 * runs, and takes as many runs as the memory allows, so small items are loaded about twice each.
 */
final class ExternalSort<T> {

    private record Head<T>(T item, int position, int end) {}

    private final IntFunction<T> load;
    private final Comparator<Head<T>> order;

    private ExternalSort(IntFunction<T> load, Comparator<? super T> itemOrder) {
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
        ExternalSort<T> sort = new ExternalSort<>(load, order);
        int[] items = new int[count];
        int[] merged = new int[count];
        int[] runEnds = new int[count];
        int[] runBytes = new int[count]; // of the largest item in each run
        Arrays.setAll(items, item -> item);
        Arrays.setAll(runEnds, item -> item + 1);
        Arrays.setAll(runBytes, bytes);
        for (int runs = count; runs > 1; ) {
            int mergedRuns = 0;
            int start = 0;
            for (int first = 0; first < runs; mergedRuns++) {
                int end = first;
                int largest = 0;
                for (long sum = 0;
                        end < runs && (end < first + 2 || sum + runBytes[end] <= bytesMax);
                        end++) {
                    sum += runBytes[end];
                    largest = Math.max(largest, runBytes[end]);
                }
                sort.merge(items, start, Arrays.copyOfRange(runEnds, first, end), merged);
                start = runEnds[end - 1];
                runEnds[mergedRuns] = start;
                runBytes[mergedRuns] = largest;
                first = end;
            }
            System.arraycopy(merged, 0, items, 0, count);
            runs = mergedRuns;
        }
        return items;
    }

    /** Merges consecutive runs of {@code items} into the same positions of {@code target}. */
    private void merge(int[] items, int start, int[] runEnds, int[] target) {
        PriorityQueue<Head<T>> heads = new PriorityQueue<>(runEnds.length, order);
        int runStart = start;
        for (int end : runEnds) {
            heads.add(new Head<>(load.apply(items[runStart]), runStart, end));
            runStart = end;
        }
        for (int filled = start; !heads.isEmpty(); filled++) {
            Head<T> first = heads.remove();
            target[filled] = items[first.position];
            int next = first.position + 1;
            if (next < first.end) {
                heads.add(new Head<>(load.apply(items[next]), next, first.end));
            }
        }
    }
}

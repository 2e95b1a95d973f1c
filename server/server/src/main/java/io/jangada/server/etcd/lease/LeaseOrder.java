package io.jangada.server.etcd.lease;

import io.jangada.kv.Lease;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Sorts leases for a listing. It uses arrays of numbers, which take less heap than objects. */
final class LeaseOrder {
    /** The most heap that sorting takes for each lease. */
    static final int SORT_BYTES = 40;

    private LeaseOrder() {}

    /** Returns the IDs by checkpointed remaining time, then by the order of the grants. */
    static long[] idsByExpiry(List<Lease> leases) {
        int[] order = IntStream.range(0, leases.size()).toArray();
        order = sortStably(order, column(leases, Lease::number));
        order = sortStably(order, column(leases, Lease::remaining));
        long[] ids = column(leases, Lease::id);
        return Arrays.stream(order).mapToLong(index -> ids[index]).toArray();
    }

    private static long[] column(List<Lease> leases, ToLongFunction<Lease> field) {
        return leases.stream().mapToLong(field).toArray();
    }

    /** Sorts indexes into {@code values}. A value's rank and its position fit into one number. */
    private static int[] sortStably(int[] indexes, long[] values) {
        long[] sorted = values.clone();
        Arrays.sort(sorted);
        long[] keys = new long[indexes.length];
        Arrays.setAll(
                keys, at -> (long) Arrays.binarySearch(sorted, values[indexes[at]]) << 32 | at);
        Arrays.sort(keys);
        return Arrays.stream(keys).mapToInt(key -> indexes[(int) key]).toArray();
    }
}

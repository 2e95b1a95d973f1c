package io.jangada.simtools.explore.model;

import java.util.Arrays;

/**
 * An unpacked state of the whole model, which the invariants check: all servers and the history.
 *
 * @param servers indexed by id, from 1; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent")
public record ClusterModelState(ServerState[] servers, HistoryVariables history) {
    public ModelBounds bounds() {
        return servers[1].bounds;
    }

    /**
     * Returns the bit set of the disks whose log starts with the first {@code count} entries of
     * {@code log}. A wiped disk counts, as one that has failed with its entries.
     */
    public int disksWith(long[] log, int count) {
        int disks = 0;
        for (int server = 1; server < servers.length; server++) {
            if (servers[server].wasWiped() || isPrefix(log, count, servers[server].disk.log())) {
                disks |= 1 << server;
            }
        }
        return disks;
    }

    /** Whether {@code whole} begins with the first {@code count} entries of {@code log}. */
    public static boolean isPrefix(long[] log, int count, long[] whole) {
        return count <= Math.min(log.length, whole.length)
                && Arrays.equals(log, 0, count, whole, 0, count);
    }
}

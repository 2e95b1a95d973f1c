package io.jangada.sim.testkit;

import io.jangada.raft.Bytes;

import java.time.Instant;

/**
 * A committed command, with the cluster version under which members apply it.
 *
 * @param millis the replicated time, or 0 unless the state machine is timed
 * @param firesTimers whether this stands for an entry that has no command, and fires timers
 */
record CommittedCommand(
        long index, Bytes bytes, int clusterVersion, long millis, boolean firesTimers) {
    CommittedCommand(long index, Bytes bytes, int clusterVersion) {
        this(index, bytes, clusterVersion, 0, false);
    }

    @Override
    public String toString() {
        String time = millis == 0 ? "" : " at " + Instant.ofEpochMilli(millis);
        return "index "
                + index
                + time
                + ": "
                + (firesTimers ? "due timers fire" : Printable.of(bytes));
    }
}

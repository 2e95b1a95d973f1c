package io.jangada.sim.testkit;

import io.jangada.raft.Bytes;

/** A committed command, with the cluster version under which members apply it. */
record CommittedCommand(long index, Bytes bytes, int clusterVersion) {
    @Override
    public String toString() {
        return "index " + index + ": " + Printable.of(bytes);
    }
}

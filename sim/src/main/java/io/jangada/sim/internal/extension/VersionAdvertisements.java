package io.jangada.sim.internal.extension;

import io.jangada.node.Frame;
import io.jangada.node.Member;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;

import java.util.Arrays;

/**
 * Passes each process's supported versions to a peer before its first frame, as a transport does,
 * so that the cluster version rises when all hosts run the same release.
 */
public final class VersionAdvertisements implements Extension {
    /** Whether the current process of one host has advertised to that of another. */
    private final boolean[][] advertised;

    public VersionAdvertisements(int hosts) {
        this.advertised = new boolean[hosts][hosts];
    }

    @Override
    public void onCrash(SimHost<?> host) {
        Arrays.fill(advertised[host.number], false);
        for (boolean[] row : advertised) {
            row[host.number] = false;
        }
    }

    @Override
    public boolean onArrival(SimHost<?> from, SimHost<?> to, Frame frame) {
        onConnected(from, to);
        return true;
    }

    @Override
    public void onConnected(SimHost<?> from, SimHost<?> to) {
        Member<?> sender = from.member();
        Member<?> receiver = to.member();
        if (sender != null && receiver != null && !advertised[from.number][to.number]) {
            advertised[from.number][to.number] = true;
            receiver.receiver().advertised(from.id, sender.receiver().versionSupport());
        }
    }
}

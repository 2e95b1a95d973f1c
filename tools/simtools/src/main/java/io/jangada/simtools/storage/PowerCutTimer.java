package io.jangada.simtools.storage;

import io.jangada.sim.internal.cluster.DiskFaultModel.SimulatedCrash;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.disk.SimDisk.Kind;

/** Counts the changes to a disk, and cuts the power before a given one. */
final class PowerCutTimer implements SimDisk.Faults {
    private final SimDisk.Faults otherFaults;
    private int cutBefore = -1;
    int changes;

    PowerCutTimer(SimDisk.Faults otherFaults) {
        this.otherFaults = otherFaults;
    }

    /** Cuts the power once, after this many more changes; -1 for never. */
    void cutAfter(int more) {
        cutBefore = changes + more;
    }

    @Override
    public SimDisk.Fault next(Kind kind, String file) {
        boolean changing = kind != Kind.READ && kind != Kind.LIST && kind != Kind.SIZE;
        if (changing && changes++ == cutBefore) {
            throw new SimulatedCrash();
        }
        return otherFaults.next(kind, file);
    }
}

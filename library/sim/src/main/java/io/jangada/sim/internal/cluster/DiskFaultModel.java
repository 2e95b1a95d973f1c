package io.jangada.sim.internal.cluster;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;

/**
 * The fault model of one host's disk: its latency, whether it is full, and which operations fail
 * next.
 */
public final class DiskFaultModel implements SimDisk.Faults {
    /** Thrown out of a disk operation to simulate a crash or a power cut at that point. */
    public static final class SimulatedCrash extends Error {
        private static final long serialVersionUID = 1;

        public SimulatedCrash() {
            super("simulated crash during a disk operation", null, false, false);
        }
    }

    /** A file that a member writes all the time, never fsyncs, and can do without. */
    static final String COMMIT_HINT = "commit";

    private static final String VOTE = "vote";

    private final SimWorld<?> world;
    private final Choice choice;
    private final CrashPointInjector crashPoints;
    private final List<Fault.DiskFault> pendingFaults = new ArrayList<>();
    private final List<Fault.NthFault> numberedFaults = new ArrayList<>();
    private final EnumMap<SimDisk.Kind, Long> counts = new EnumMap<>(SimDisk.Kind.class);
    private long faultReportedAt;
    private long faultInjectedAt = -1;
    private double slowdown = 1;
    private long slowUntil;
    private long fullUntil;
    private long refusesUntil;
    private double refusedShare;
    private long tailLostUntil;
    private int operationsLeft = -1;
    private boolean faulted;
    private @Nullable SharedDiskSpace sharedSpace;

    /** The faults of a script, which take precedence. */
    public SimDisk.Faults scripted = NONE;

    private enum VoteWrites {
        UNWATCHED,
        SUCCEEDED,
        FAILED
    }

    private VoteWrites voteWrites = VoteWrites.UNWATCHED;

    DiskFaultModel(SimWorld<?> world, Choice choice, CrashPointInjector crashPoints) {
        this.world = world;
        this.choice = choice;
        this.crashPoints = crashPoints;
    }

    Choice choice() {
        return choice;
    }

    void slowDown(double factor, long until) {
        slowdown = factor;
        slowUntil = until;
    }

    void setFullUntil(long until) {
        fullUntil = until;
    }

    void refuseChanges(double share, long until) {
        refusedShare = share;
        refusesUntil = until;
    }

    boolean isSlowOrFullSince(long time) {
        return Math.max(slowUntil, Math.max(fullUntil, refusesUntil)) > time;
    }

    /** Puts the directory on a host's disk. Its being full is no fault that excuses a stop. */
    void share(SharedDiskSpace space) {
        sharedSpace = space;
    }

    @Override
    public boolean hidesFreeSpace() {
        return sharedSpace != null && sharedSpace.isReportedFull();
    }

    void add(Fault.DiskFault fault) {
        pendingFaults.add(fault);
    }

    void add(Fault.NthFault fault) {
        numberedFaults.add(fault);
    }

    /** Ends all faults of this disk. */
    void heal() {
        pendingFaults.clear();
        numberedFaults.clear();
        slowUntil = 0;
        fullUntil = 0;
        refusesUntil = 0;
        crashPoints.heal();
    }

    /** Returns whether a fault has taken effect since the last {@link #clearFaulted}. */
    boolean hasFaulted() {
        return faulted;
    }

    void clearFaulted() {
        faulted = false;
    }

    /**
     * Marks the start of recovery, which is interrupted after this many disk operations; -1 for no
     * interruption.
     */
    void beginRecovery(int operations) {
        operationsLeft = operations;
    }

    void endRecovery() {
        operationsLeft = -1;
    }

    /**
     * Sets whether a member runs on this disk, which must stop if it cannot write its vote (R8).
     */
    void watchVoteWrites(boolean running) {
        voteWrites = running ? VoteWrites.SUCCEEDED : VoteWrites.UNWATCHED;
    }

    /** The vote has two copies, so ignoring one failed write would lose nothing by itself. */
    private void checkVoteWrite(SimDisk.Kind kind, SimDisk.Fault fault) {
        if (voteWrites == VoteWrites.FAILED && kind == SimDisk.Kind.WRITE) {
            world.report(
                    "I9", "a member keeps writing its vote after a write or fsync of it failed");
        }
        if (voteWrites == VoteWrites.SUCCEEDED
                && kind != SimDisk.Kind.READ
                && fault == SimDisk.Fault.IO_ERROR) {
            voteWrites = VoteWrites.FAILED;
        }
    }

    @Override
    public SimDisk.Fault next(SimDisk.Kind kind, String file) {
        SimDisk.Fault planned = scripted.next(kind, file);
        SimDisk.Fault fault = planned == SimDisk.Fault.NONE ? draw(kind, file) : planned;
        if (file.equals(VOTE)) {
            checkVoteWrite(kind, fault);
        }
        return fault;
    }

    private SimDisk.Fault draw(SimDisk.Kind kind, String file) {
        if (operationsLeft >= 0 && operationsLeft-- == 0) {
            throw new SimulatedCrash();
        }
        if (file.equals(COMMIT_HINT)) {
            return SimDisk.Fault.NONE; // It would use up the faults that are meant for the log.
        }
        crashPoints.beforeOperation(kind, file);
        if (countAndCheckNumberedFault(kind)) {
            recordFault();
            world.count("disk fails at a number");
            return SimDisk.Fault.IO_ERROR;
        }
        Fault.DiskFault due = takeDueFault(kind, file);
        if (due != null) {
            recordFault();
            if (isSilent(due) && kind == SimDisk.Kind.WRITE) {
                tailLostUntil = world.now() + world.logTailNanos();
            }
            world.count("took effect DiskFault");
            world.count("disk " + due.fault() + " at " + kind);
            return due.fault();
        }
        if (sharedSpace != null && sharedSpace.refuses(kind, file)) {
            return SimDisk.Fault.NO_SPACE;
        }
        if (refusesUntil > world.now()
                && isRunning()
                && isChange(kind)
                && choice.happens(refusedShare)) {
            world.count("took effect FullCopyOnWriteDisk");
            return SimDisk.Fault.NO_SPACE;
        }
        if (needsSpace(kind) && fullUntil > world.now()) {
            recordFault();
            world.count("took effect FullDisk");
            return SimDisk.Fault.NO_SPACE;
        }
        return SimDisk.Fault.NONE;
    }

    /** A start on a full disk relies on renaming its reserve, so only a running member's fail. */
    private boolean needsSpace(SimDisk.Kind kind) {
        return kind == SimDisk.Kind.CREATE
                || (isRunning()
                        && (kind == SimDisk.Kind.RENAME || kind == SimDisk.Kind.FORCE_DIRECTORY));
    }

    private boolean isRunning() {
        return voteWrites != VoteWrites.UNWATCHED;
    }

    private static boolean isChange(SimDisk.Kind kind) {
        return kind != SimDisk.Kind.READ && kind != SimDisk.Kind.LIST && kind != SimDisk.Kind.SIZE;
    }

    private void recordFault() {
        faulted = true;
        faultInjectedAt = world.now();
        faultReportedAt = Math.max(faultReportedAt, faultInjectedAt);
    }

    /** Returns the latest time at which a fault was reported to the member. */
    long faultReportedAt() {
        return faultReportedAt;
    }

    private boolean countAndCheckNumberedFault(SimDisk.Kind kind) {
        if (numberedFaults.isEmpty()) {
            return false;
        }
        long number = counts.merge(kind, 1L, Long::sum);
        return numberedFaults.stream()
                .anyMatch(fault -> fault.kind() == kind && fault.number() == number);
    }

    private Fault.@Nullable DiskFault takeDueFault(SimDisk.Kind kind, String file) {
        for (int i = 0; i < pendingFaults.size(); i++) {
            if (pendingFaults.get(i).kind() == kind
                    && file.startsWith(pendingFaults.get(i).file())
                    && !wouldLoseTail(pendingFaults.get(i))) {
                return pendingFaults.remove(i);
            }
        }
        return null;
    }

    /** Whether a write that this disk has silently lost may still be the tail of the log. */
    boolean mayHaveLostTail() {
        return world.now() < tailLostUntil;
    }

    /** No log can detect that its own tail was lost, so such a fault waits for the power cut. */
    private boolean wouldLoseTail(Fault.DiskFault fault) {
        return isSilent(fault)
                && fault.kind() == SimDisk.Kind.WRITE
                && world.isPowerCutNear(fault.member());
    }

    @Override
    public long latency(SimDisk.Kind kind, String file, long bytes) {
        long latencyNanos = drawLatencyNanos();
        if (faultInjectedAt == world.now()) {
            // A failed write is reported when it completes, which can be after other operations.
            faultReportedAt = Math.max(faultReportedAt, faultInjectedAt + latencyNanos);
        }
        return latencyNanos;
    }

    private long drawLatencyNanos() {
        Setup.Pace pace = world.setup().pace();
        double nanos = (double) choice.spread(pace.diskMin(), pace.diskMax());
        if (slowUntil > world.now()) {
            world.count("took effect SlowDisk");
            // A stalled operation completes as soon as the slowdown ends.
            return (long) Math.min(nanos * slowdown, (double) (slowUntil - world.now()) + nanos);
        }
        return (long) nanos;
    }

    /** Returns whether the operation reports success despite the fault. */
    public static boolean isSilent(Fault.DiskFault fault) {
        return switch (fault.fault()) {
            case LOST, MISDIRECTED, STALE -> true;
            case NONE, IO_ERROR, NO_SPACE, SHORT, UNREADABLE -> false;
        };
    }
}

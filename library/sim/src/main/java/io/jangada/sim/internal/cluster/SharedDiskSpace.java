package io.jangada.sim.internal.cluster;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.world.HostCase;

/**
 * The free space of the disk that holds all directories of a {@link SharedMachine}, which another
 * program takes for a while.
 */
final class SharedDiskSpace {
    private static final long FULL_NANOS_MAX = 10_000_000_000L;

    private final SimWorld<?> world;
    private final Choice choice;
    private long fullUntil;
    private long refusals;

    /** Whether the disk reports its free space truthfully, which it does not under a quota. */
    private boolean reported;

    /** Whether even overwriting needs space. */
    private boolean copyOnWrite;

    /** Below 1 while the other program keeps freeing and taking a little space. */
    private double refusedShare;

    SharedDiskSpace(SimWorld<?> world, Choice choice) {
        this.world = world;
        this.choice = choice;
    }

    /** Fills the disk, and returns for how many nanoseconds. */
    long fill() {
        long nanos = choice.between(1, FULL_NANOS_MAX);
        fillUntil(world.now() + nanos);
        return nanos;
    }

    void fillUntil(long until) {
        fullUntil = until;
        reported = choice.happens(0.5);
        copyOnWrite = choice.happens(0.3);
        refusedShare = choice.happens(0.5) ? 1 : 0.2;
    }

    void heal() {
        fullUntil = Math.min(fullUntil, world.now());
    }

    /** How long the disk has had room; negative while it is full. */
    long nanosWithRoom() {
        return world.now() - fullUntil;
    }

    boolean isReportedFull() {
        return reported && nanosWithRoom() < 0;
    }

    /** The number of operations that have found the disk full. */
    long refusals() {
        return refusals;
    }

    /** Decides whether an operation finds the disk full. */
    boolean refuses(SimDisk.Kind kind, String file) {
        if (nanosWithRoom() >= 0 || !needsSpace(kind, file) || !choice.happens(refusedShare)) {
            return false;
        }
        refusals++;
        world.count(HostCase.SHARED_DISK_FULL.label());
        return true;
    }

    private boolean needsSpace(SimDisk.Kind kind, String file) {
        return switch (kind) {
            case CREATE, RENAME, FORCE_DIRECTORY -> true;
            case WRITE, FORCE ->
                    switch (file) {
                        case "boots" ->
                                false; // A founding state that cannot be stored stops the member.
                        case "redo", "checkpoint", "log-witness", "identity", "vote" -> copyOnWrite;
                        default -> true; // The other files are sparse or grow.
                    };
            case READ, TRUNCATE, DELETE, LIST, SIZE -> false;
        };
    }
}

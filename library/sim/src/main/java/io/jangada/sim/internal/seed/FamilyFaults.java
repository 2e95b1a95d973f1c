package io.jangada.sim.internal.seed;

import io.jangada.sim.seed.Family;

import java.util.EnumSet;
import java.util.Set;

/** What each {@link Family} means to the {@link SceneGenerator}. */
final class FamilyFaults {
    private FamilyFaults() {}

    static Set<FaultKind> kinds(Family family) {
        return switch (family) {
            case SWARM ->
                    EnumSet.complementOf(
                            EnumSet.of(FaultKind.LEASE, FaultKind.LIE, FaultKind.CHANGE));
            case CRASH -> EnumSet.of(FaultKind.CRASH);
            case POWER -> EnumSet.of(FaultKind.POWER, FaultKind.CUT_OFF_START);
            case PARTITION -> EnumSet.of(FaultKind.PARTITION);
            case NETWORK ->
                    EnumSet.of(
                            FaultKind.PARTITION, FaultKind.CLOG, FaultKind.RESET, FaultKind.STORM);
            case DISK ->
                    EnumSet.of(
                            FaultKind.DISK_FAULT,
                            FaultKind.SLOW_DISK,
                            FaultKind.FULL_DISK,
                            FaultKind.POWER);
            case CLOCK -> EnumSet.of(FaultKind.PAUSE, FaultKind.DRIFT, FaultKind.LEAP);
            case ROT -> EnumSet.of(FaultKind.ROT, FaultKind.POWER);
            case TRANSFER -> EnumSet.of(FaultKind.TRANSFER);
            case MEMBERS ->
                    EnumSet.of(
                            FaultKind.CHANGE,
                            FaultKind.CRASH,
                            FaultKind.POWER,
                            FaultKind.PARTITION,
                            FaultKind.RESET,
                            FaultKind.TRANSFER);
            case STALE -> EnumSet.of(FaultKind.STALE);
            case LEASE -> EnumSet.of(FaultKind.LEASE);
            case LIES -> EnumSet.of(FaultKind.LIE);
            default -> EnumSet.noneOf(FaultKind.class);
        };
    }

    /** A kind of fault that a family enables or disables as a whole. */
    enum FaultKind {
        CRASH,
        POWER,
        CUT_OFF_START,
        PAUSE,
        DRIFT,
        LEAP,
        PARTITION,
        CLOG,
        RESET,
        STORM,
        SLOW_DISK,
        DISK_FAULT,
        FULL_DISK,
        ROT,
        TRANSFER,
        STALE,
        LEASE,
        LIE,
        CHANGE,
    }

    /** Returns whether the faults follow a fixed pattern; see {@link ScriptedFaults}. */
    static boolean isScripted(Family family) {
        return switch (family) {
            case SUCCESSION, AHEAD, HEIRS, OUTDATED, AUDIENCE, REPLACEMENT, UNHEARD, IMPATIENT ->
                    true;
            default -> false;
        };
    }

    /** Returns whether the cluster has spare machines that are not members at first. */
    static boolean changesMembers(Family family) {
        return switch (family) {
            case MEMBERS, HEIRS, OUTDATED, AUDIENCE, REPLACEMENT -> true;
            default -> false;
        };
    }

    /**
     * Resolves {@link Family#MIX} to the family of this seed. Of every twenty seeds, four have one
     * kind of fault, two have none, one is scripted, two change the membership and eleven are swarm
     * tests.
     */
    static Family resolve(Family family, long seed) {
        if (family != Family.MIX) {
            return family;
        }
        Family[] others = {
            Family.CRASH,
            Family.POWER,
            Family.PARTITION,
            Family.NETWORK,
            Family.DISK,
            Family.CLOCK,
            Family.ROT,
            Family.TRANSFER,
            Family.STALE,
        };
        int place = (int) Math.floorMod(seed, 20L);
        if (place < 4) {
            return others[(int) Math.floorMod(seed / 20 * 4 + place, (long) others.length)];
        }
        if (place == 6) {
            return Math.floorMod(seed / 20, 2L) == 0 ? Family.SUCCESSION : Family.AHEAD;
        }
        return place < 6 ? Family.CALM : place < 9 ? Family.MEMBERS : Family.SWARM;
    }
}

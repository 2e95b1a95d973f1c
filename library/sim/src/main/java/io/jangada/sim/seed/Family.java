package io.jangada.sim.seed;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A fault profile: the kinds of faults that a seed can have. The command line accepts both {@link
 * #displayName} and {@link #word}.
 */
public enum Family {
    /** Each seed selects one of the other families, most often {@link #SWARM}. */
    MIX,
    /** Swarm testing: each seed enables a random half of the kinds of faults. */
    SWARM,
    /** No faults. */
    CALM,
    /** Process crashes. */
    CRASH,
    /** Power cuts, also during recovery. */
    POWER,
    /** Network partitions. */
    PARTITION,
    /** Partitions, stalled links, connection resets, and lost, duplicated and delayed messages. */
    NETWORK,
    /** I/O errors, slow disks, full disks and power cuts. */
    DISK,
    /** Process pauses, clock drift and clock jumps. */
    CLOCK,
    /** Bit rot on the disks of a minority, and power cuts. */
    ROT,
    /** Leadership transfers. */
    TRANSFER,
    /** Membership changes, combined with crashes, power cuts, partitions, resets and transfers. */
    MEMBERS,
    /** A stale leader: it is partitioned away, and its slow clock delays its stepping down. */
    STALE,
    /**
     * The leader is partitioned away, sometimes right after starting a leadership transfer, with as
     * much clock drift as lease reads allow.
     */
    LEASE,
    /** Leader churn: one leader after another is partitioned away soon after its election. */
    SUCCESSION,
    /** One member has a higher term than all others and a stale log. */
    AHEAD,
    /** Each new leader is asked to change the membership as soon as it is elected. */
    HEIRS,
    /** Members rejoin after the others have compacted the entries that they lack. */
    OUTDATED,
    /** The leader is partitioned from the other voters, but still reaches the learners. */
    AUDIENCE,
    /**
     * Like {@link #AUDIENCE}, and the leader is asked to replace a voter with one of the learners.
     */
    REPLACEMENT,
    /**
     * A member's messages are briefly lost and it crashes while the others compact, so it is
     * offered a snapshot that ends inside its log.
     */
    UNHEARD,
    /**
     * Lease reads race with the end of the lease: the leader is partitioned away while another
     * member is already requesting votes, with as much clock drift as lease reads allow.
     */
    IMPATIENT,
    /** Disks silently lose or misdirect a write, or return stale data. */
    LIES;

    /**
     * Returns the constant's name in lower case. It is accepted on the command line, and is part of
     * the input from which a scene is generated.
     */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the name shown in help and output. It differs from {@link #word} where that does not
     * describe the faults.
     */
    public String displayName() {
        return switch (this) {
            case ROT -> "bit-rot";
            case STALE -> "stale-leader";
            case SUCCESSION -> "leader-churn";
            case AHEAD -> "high-term-stale-log";
            case HEIRS -> "reconfigure-after-election";
            case OUTDATED -> "rejoin-after-compaction";
            case AUDIENCE -> "leader-with-learners";
            case REPLACEMENT -> "voter-swap-in-partition";
            case UNHEARD -> "snapshot-inside-log";
            case IMPATIENT -> "lease-expiry-race";
            case LIES -> "lost-writes";
            default -> word();
        };
    }

    /**
     * Returns the family with this {@link #displayName} or {@link #word}.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Family of(String word) {
        return Stream.of(values())
                .filter(family -> family.displayName().equals(word) || family.word().equals(word))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "no such family: %s; use one of %s".formatted(word, words())));
    }

    /** Returns the display names of all families, separated by commas. */
    public static String words() {
        return Stream.of(values()).map(Family::displayName).collect(Collectors.joining(", "));
    }
}

package io.jangada.simtools.explore.model;

import java.util.List;
import java.util.Locale;

/**
 * The part of the protocol that a model exercises. Each feature has a model of its own, because all
 * of them together have too many states. All but {@link #REPLICATION} have three servers, and apart
 * from {@link #FOUNDING} begin with an elected leader; see {@link InitialState}.
 */
public enum ModelFeature {
    /** Elections and log replication, from empty disks. */
    REPLICATION,

    /** Two voters and a learner change to any set of voters. */
    MEMBERSHIP("change-committed", "joint-configuration-left", "non-voting-leader-steps-down"),

    /** Servers compact their logs while a follower lags. */
    SNAPSHOT("snapshot-offered", "snapshot-replaces-log", "snapshot-matches-log"),

    /** Clients read at any server while the leader changes. */
    READ("read-served", "read-confirmed-by-requester", "read-before-the-first-commit"),

    /**
     * Connections close while clients ask for lease reads. Less than a lease's time passes, so no
     * lease ends and only fast failover can elect a leader.
     */
    FAILOVER("read-by-lease", "leader-elected"),

    /** A server that has lost its disk catches up after its re-admission. */
    READMISSION("readmitted-server-votes"),

    /** A running server finds an entry damaged that it has not applied, and asks for a copy. */
    REPAIR("entry-repaired", "entry-discarded"),
    /** Empty founders exchange hellos and elect a leader, and one of them loses its disk. */
    FOUNDING("leader-elected", "wiped-founder-refused"),
    /** The leader, which holds a lease, goes quiet with or without server 3, and is woken. */
    QUIESCENCE("follower-goes-quiet", "leader-goes-quiet-without-follower", "quiet-member-wakes"),

    /**
     * The leader, which holds a lease, hands over while server 3 is slow to apply. No lease ends,
     * so only a transfer can elect a leader.
     */
    TRANSFER("read-by-lease", "transfer-done", "transfer-aborted", "transfer-to-slow-server"),

    /** A leader promotes server 3, a joining learner that is slow to apply. */
    PROMOTION("learner-promoted", "change-committed"),

    /** A server restarts with its last entry damaged, while server 3 lags. */
    SUSPECT("suspect-trusted", "suspect-resent", "entry-repaired");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> goals;

    ModelFeature(String... goals) {
        this.goals = List.of(goals);
    }

    public static ModelFeature parse(String name) {
        for (ModelFeature feature : values()) {
            if (feature.toString().equals(name)) {
                return feature;
            }
        }
        throw new IllegalArgumentException(
                "feature must be one of " + List.of(values()) + ", not " + name);
    }

    /** The probes, of the protocol or of {@link ModelDriver}, that a complete search must hit. */
    public List<String> goals() {
        return goals;
    }

    /** Whether a write stays pending until a move makes it durable. Otherwise it is so at once. */
    boolean hasPendingWrites() {
        return this == REPLICATION || this == SNAPSHOT;
    }

    /** Whether clients read. Only the heartbeats that confirm a read then arrive. */
    public boolean hasReads() {
        return this == READ || this == FAILOVER;
    }

    /** Whether enough time passes for an election timeout to expire. */
    public boolean hasElectionTimeouts() {
        return this != FAILOVER && this != TRANSFER;
    }

    /**
     * Whether server 3 applies entries only by a move, and reports of progress are messages.
     * Otherwise every report shows at once that its server has caught up.
     */
    public boolean hasSlowServer() {
        return this == TRANSFER || this == PROMOTION;
    }

    /** Whether server 3 begins as a learner. */
    public boolean changesMembers() {
        return this == MEMBERSHIP || this == PROMOTION;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

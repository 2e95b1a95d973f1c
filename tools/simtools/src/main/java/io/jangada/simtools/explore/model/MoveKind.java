package io.jangada.simtools.explore.model;

/**
 * The kinds of move. An <em>event</em> is a kind and an argument packed into an int; {@link
 * ModelDriver} gives each its meaning.
 */
public enum MoveKind {
    /** A message arrives. */
    DELIVER,
    /** A message arrives and also stays in flight. */
    DUPLICATE,
    /** A message is lost with its connection; its sender, a leader, will be notified. */
    DROP,
    /** A leader is notified that its messages to a server may have been lost. */
    LOST,
    /** An election timeout expires. */
    ELAPSE,
    /** A server learns of a higher term. */
    HEARSAY,
    /** A heartbeat is due. */
    HEARTBEAT,
    /** A leader steps down because it has not heard from a quorum. */
    STEP_DOWN,
    /** A server has been without a leader for long enough to vote for another. */
    SILENCE,
    /** A client proposes to a leader. */
    PROPOSE,
    /** The oldest pending hard state becomes durable. */
    SAVE,
    /** The oldest pending append becomes durable. */
    FORCE,
    /** A power cut loses any suffix of the pending writes, and the server restarts. */
    CRASH,
    /** A client asks a leader for another set of voters. */
    CHANGE,
    /** A server takes a snapshot and compacts its log. */
    COMPACT,
    /** The download of an offered snapshot completes. */
    INSTALL,
    /** A client asks for a linearizable read. */
    READ,
    /** A client asks a leader for a lease read. */
    LEASE_READ,
    /** A follower's connection to its leader closes, whether or not the leader runs. */
    CLOSE,
    /** The next timer of fast failover expires. */
    FAILOVER,
    /** A server finds the first entry that it has not applied damaged. */
    DAMAGE,
    /** It asks its peers for a copy again. */
    RETRY,
    /** A founder judges the hello of another. */
    HELLO,
    /** The caller learns that it is accepted. */
    ACCEPTED,
    /** The caller learns that it is known with another directory. */
    REFUSED,
    /** A founder stops waiting for one that it cannot reach. */
    GIVE_UP,
    /** A founder restarts on an empty disk. */
    WIPE,
    /** An idle leader goes quiet. The argument is a follower that it cannot reach, or 0. */
    QUIESCE,
    /** A server that is awake and gets no heartbeats wakes its leader, or else all its peers. */
    WAKE_CALL,
    /** A server accepts a new connection from a peer. */
    CONNECT,
    /** A client asks a leader to hand over. The argument is the target, or 0 for the best one. */
    TRANSFER,
    /** A leader abandons its transfer after an election timeout. */
    ABANDON,
    /** A leader reviews its learners, and asks for the promotion of one. */
    PROMOTE,
    /** A leader asks its followers again what they have applied. */
    POLL,
    /** The slow server applies what it knows to be committed. */
    APPLY,
    /**
     * A server restarts with its last entry damaged. The argument selects a {@link ModelDamage}.
     */
    CORRUPT;

    private static final MoveKind[] KINDS = values();

    public int event() {
        return event(0);
    }

    /** Events do not outlive the run, so the ordinal is a safe encoding. */
    @SuppressWarnings("EnumOrdinal")
    public int event(int argument) {
        return argument * KINDS.length + ordinal();
    }

    public static MoveKind of(int event) {
        return KINDS[event % KINDS.length];
    }

    public static int argument(int event) {
        return event / KINDS.length;
    }

    /** Whether the server stops and starts again, which breaks its connections. */
    public boolean restarts() {
        return this == CRASH || this == CORRUPT;
    }

    /** Whether this is the end of one of the core's timers, which stand still on a quiet server. */
    boolean isCoreTimer() {
        return this == ELAPSE || this == HEARTBEAT || this == STEP_DOWN || this == SILENCE;
    }

    /** Returns whether a complete exploration must make this kind of move. */
    public boolean isExpected(ModelBounds bounds, Reductions reductions) {
        boolean alone = bounds.servers() == 1;
        ModelFeature feature = bounds.feature();
        boolean fromEmpty = feature == ModelFeature.REPLICATION || feature == ModelFeature.FOUNDING;
        boolean reelects = bounds.terms() > 1 && feature.hasElectionTimeouts();
        return switch (this) {
            // A sole voter campaigns as soon as it starts.
            case ELAPSE -> reelects || (fromEmpty && !alone);
            case SAVE -> feature.hasPendingWrites() && (reelects || fromEmpty);
            case FORCE -> feature.hasPendingWrites();
            case DELIVER -> !alone;
            case STEP_DOWN -> !alone && reelects;
            case DUPLICATE -> !alone && bounds.duplicates() > 0;
            case DROP -> !alone && bounds.drops() > 0;
            case LOST -> !alone && bounds.drops() + bounds.crashes() > 0;
            case HEARSAY -> !alone && reductions.hearsay() && bounds.terms() > 1;
            case HEARTBEAT -> !alone && bounds.heartbeats() > 0 && !feature.hasReads();
            case SILENCE -> !alone && !reductions.silence() && feature.hasElectionTimeouts();
            case PROPOSE -> bounds.entries() > 0;
            case CRASH -> bounds.crashes() > 0;
            case CHANGE -> feature == ModelFeature.MEMBERSHIP;
            case COMPACT, INSTALL -> feature == ModelFeature.SNAPSHOT;
            case READ -> feature.hasReads();
            case HELLO, ACCEPTED, REFUSED, GIVE_UP, WIPE -> feature == ModelFeature.FOUNDING;
            case DAMAGE -> feature == ModelFeature.REPAIR;
            case RETRY ->
                    (feature == ModelFeature.REPAIR || feature == ModelFeature.SUSPECT)
                            && bounds.requests() > 1;
            case QUIESCE, CONNECT -> feature == ModelFeature.QUIESCENCE;
            case WAKE_CALL -> feature == ModelFeature.QUIESCENCE && bounds.requests() > 1;
            case CLOSE, FAILOVER -> feature == ModelFeature.FAILOVER;
            case LEASE_READ -> !feature.hasElectionTimeouts();
            case TRANSFER, ABANDON -> feature == ModelFeature.TRANSFER;
            case PROMOTE -> feature == ModelFeature.PROMOTION;
            case POLL -> feature.hasSlowServer() && bounds.requests() > 1;
            case APPLY -> feature.hasSlowServer();
            case CORRUPT -> feature == ModelFeature.SUSPECT;
        };
    }
}

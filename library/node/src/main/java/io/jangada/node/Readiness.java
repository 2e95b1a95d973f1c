package io.jangada.node;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Whether a member can serve requests at one moment, and if not, why. It is immutable. */
public final class Readiness {
    /** The state of a member that has caught up, knows a leader, and keeps up with it. */
    public static final Readiness READY = new Readiness(Cause.NONE, null, "");

    /**
     * What keeps a member from serving. Each cause has one instance. This is no enum, because later
     * releases may add causes.
     */
    public static final class Cause {
        /** The member is ready. */
        public static final Cause NONE = new Cause("NONE");

        /** The member knows no leader: an election is under way, or it reaches no quorum. */
        public static final Cause NO_LEADER = new Cause("NO_LEADER");

        /** The member has yet to apply what was committed before it started. */
        public static final Cause CATCHING_UP = new Cause("CATCHING_UP");

        /**
         * The member has lagged behind its leader for an election timeout, or its state machine is
         * stuck.
         */
        public static final Cause BEHIND = new Cause("BEHIND");

        /** The member's disk, links or Raft thread make no progress. See {@link #stage}. */
        public static final Cause STALLED = new Cause("STALLED");

        /** The member takes no part in the cluster until an operator acts. */
        public static final Cause REFUSED = new Cause("REFUSED");

        /** The member's state is lost or damaged, and it needs a peer's copy. */
        public static final Cause REPAIRING = new Cause("REPAIRING");

        /** The member's state may be wrong or incomplete, and its peers have not confirmed it. */
        public static final Cause UNVERIFIED = new Cause("UNVERIFIED");

        /** The member was closed or removed, or has failed. */
        public static final Cause STOPPED = new Cause("STOPPED");

        private final String name;

        private Cause(String name) {
            this.name = name;
        }

        /** Returns the name of the constant. */
        @Override
        public String toString() {
            return name;
        }
    }

    /**
     * A step that a member's work passes through. Each stage has one instance. This is no enum,
     * because later releases may add stages.
     */
    public static final class Stage {
        /** The Raft thread takes its turns. */
        public static final Stage RAFT = new Stage("RAFT");

        /** Entries travel from the leader to the followers, and proposals the other way. */
        public static final Stage REPLICATION = new Stage("REPLICATION");

        /** Entries and votes are written and fsynced. */
        public static final Stage DISK = new Stage("DISK");

        /** The state machine applies committed entries. */
        public static final Stage APPLY = new Stage("APPLY");

        /** The stages of this release, in the order above. */
        public static final List<Stage> ALL = List.of(RAFT, REPLICATION, DISK, APPLY);

        private final String name;

        private Stage(String name) {
            this.name = name;
        }

        /** Returns the name of the constant. */
        @Override
        public String toString() {
            return name;
        }
    }

    private final Cause cause;
    private final @Nullable Stage stage;
    private final String reason;

    private Readiness(Cause cause, @Nullable Stage stage, String reason) {
        this.cause = cause;
        this.stage = stage;
        this.reason = reason;
    }

    /**
     * Returns the state of a member that cannot serve.
     *
     * @throws IllegalArgumentException if the cause is {@link Cause#NONE} or the reason is blank
     */
    public static Readiness notReady(Cause cause, String reason) {
        if (Objects.requireNonNull(cause, "cause") == Cause.NONE || reason.isBlank()) {
            throw new IllegalArgumentException(
                    "a member that is not ready needs a cause and a reason, was %s and \"%s\""
                            .formatted(cause, reason));
        }
        return new Readiness(cause, null, reason);
    }

    /**
     * Returns the state of a member that cannot serve because {@code stage} makes no progress.
     *
     * @throws IllegalArgumentException if the cause is {@link Cause#NONE} or the reason is blank
     */
    public static Readiness notReady(Cause cause, Stage stage, String reason) {
        return new Readiness(
                cause, Objects.requireNonNull(stage, "stage"), notReady(cause, reason).reason);
    }

    /** Returns whether the member can serve requests. */
    public boolean isReady() {
        return cause == Cause.NONE;
    }

    /** Returns the cause, for programs. */
    public Cause cause() {
        return cause;
    }

    /** Returns the stage that has work and makes no progress, if that is why it is not ready. */
    public Optional<Stage> stage() {
        return Optional.ofNullable(stage);
    }

    /** Returns one line for an operator, whose wording may change. It is empty if ready. */
    public String reason() {
        return reason;
    }

    @Override
    public String toString() {
        return isReady() ? "ready" : cause + ": " + reason;
    }
}

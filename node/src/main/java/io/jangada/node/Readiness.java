package io.jangada.node;

import java.util.Objects;

/** Whether a member can serve requests at one moment, and if not, why. It is immutable. */
public final class Readiness {
    /** The state of a member that has caught up, knows a leader, and keeps up with it. */
    public static final Readiness READY = new Readiness(Cause.NONE, "");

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

    private final Cause cause;
    private final String reason;

    private Readiness(Cause cause, String reason) {
        this.cause = cause;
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
        return new Readiness(cause, reason);
    }

    /** Returns whether the member can serve requests. */
    public boolean isReady() {
        return cause == Cause.NONE;
    }

    /** Returns the cause, for programs. */
    public Cause cause() {
        return cause;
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

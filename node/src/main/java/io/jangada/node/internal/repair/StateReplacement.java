package io.jangada.node.internal.repair;

/**
 * Decides when a member whose state machine is damaged stops serving to replace it. A state never
 * goes back, so the member must stop applying before a peer captures the snapshot. It does that
 * only if patches do not help, in its turn, and once a peer has read a whole snapshot without
 * error. It resumes with its old state if the download fails. The class has no side effects, and is
 * owned by the driver.
 */
final class StateReplacement {
    // All in election timeouts.
    private static final int HAND_OVER_TIMEOUTS = 3;
    private static final int UNAIDED_TIMEOUTS = 10;
    private static final int STALLED_TIMEOUTS = 60;
    private static final int BACKOFF_TIMEOUTS = 10;

    /** The backoff and the limit for a stall double after a failure, this often at most. */
    private static final int DOUBLINGS_MAX = 6;

    enum Stage {
        INTACT,
        /** The member serves, and its state machine repairs itself with parts from peers. */
        PATCHING,
        /** The member serves, and makes no attempt for now. */
        BACKING_OFF,
        /** The member serves, and asks the leader for its turn. */
        AWAITING_TURN,
        /** The member serves, and asks its peers to show that they have an intact state. */
        SEEKING_SOURCE,
        /** The member refuses new requests, finishes the others, and hands over leadership. */
        DRAINING,
        /** The member applies nothing, and downloads a snapshot that is ahead of its state. */
        DOWNLOADING,
        RESTORING
    }

    /** What the peers have said about the snapshot that the member asks for. */
    enum Source {
        NONE,
        PREPARING,
        VERIFIED
    }

    /**
     * What the member knows now.
     *
     * @param halted whether an entry cannot be applied, so that the member has nothing to lose
     * @param patching whether a repair that needs no snapshot is advancing
     * @param downloadedBytes the progress of the download
     * @param outOfSpace whether a download has just filled the disk
     */
    record Facts(
            boolean damaged,
            boolean halted,
            boolean restoring,
            boolean patching,
            boolean leader,
            boolean hasTurn,
            Source source,
            long downloadedBytes,
            boolean outOfSpace) {}

    private final long timeoutNanos;

    private volatile Stage stage = Stage.INTACT;
    private long enteredAtNanos;
    private long aidedAtNanos;
    private long progressAtNanos;
    private long downloadedBytes;
    private long seekingNanos;
    private int failures;

    StateReplacement(long electionTimeoutNanos) {
        this.timeoutNanos = electionTimeoutNanos;
    }

    /** Any thread. */
    Stage stage() {
        return stage;
    }

    void update(Facts facts, long now) {
        if (facts.source != Source.NONE) {
            aidedAtNanos = now;
        }
        if (facts.downloadedBytes > downloadedBytes) {
            downloadedBytes = facts.downloadedBytes;
            progressAtNanos = now;
        }
        Stage next = next(facts, now);
        if (next == stage) {
            return;
        }
        if (next == Stage.INTACT) {
            failures = 0;
        } else if (next == Stage.DRAINING) {
            seekingNanos = now - enteredAtNanos;
        } else if (next == Stage.BACKING_OFF && stage == Stage.DOWNLOADING) {
            failures = Math.min(DOUBLINGS_MAX, failures + 1);
        }
        stage = next;
        enteredAtNanos = now;
        aidedAtNanos = now;
        progressAtNanos = now;
        downloadedBytes = 0;
    }

    private Stage next(Facts facts, long now) {
        if (!facts.damaged) {
            return Stage.INTACT;
        }
        if (facts.restoring) {
            return Stage.RESTORING;
        }
        if (facts.halted) {
            return Stage.DOWNLOADING;
        }
        if (facts.patching && stage != Stage.DOWNLOADING) {
            return Stage.PATCHING;
        }
        long timeouts = (now - enteredAtNanos) / timeoutNanos;
        boolean unaided = now - aidedAtNanos >= UNAIDED_TIMEOUTS * timeoutNanos;
        return switch (stage) {
            case INTACT, PATCHING, RESTORING -> Stage.AWAITING_TURN;
            case BACKING_OFF ->
                    timeouts >= BACKOFF_TIMEOUTS << failures ? Stage.AWAITING_TURN : stage;
            case AWAITING_TURN -> facts.hasTurn ? Stage.SEEKING_SOURCE : stage;
            case SEEKING_SOURCE -> {
                if (!facts.hasTurn) {
                    yield Stage.AWAITING_TURN;
                }
                if (facts.source == Source.VERIFIED) {
                    yield Stage.DRAINING;
                }
                yield unaided ? Stage.BACKING_OFF : stage;
            }
            case DRAINING ->
                    timeouts >= (facts.leader ? HAND_OVER_TIMEOUTS : 1) ? Stage.DOWNLOADING : stage;
            case DOWNLOADING ->
                    unaided || facts.outOfSpace || isStalled(now) ? Stage.BACKING_OFF : stage;
        };
    }

    /** Verifying a snapshot shows no progress, and takes about as long as it did the first time. */
    private boolean isStalled(long now) {
        return now - progressAtNanos
                >= (STALLED_TIMEOUTS * timeoutNanos + 2 * seekingNanos) << failures;
    }
}

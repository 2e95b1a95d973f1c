package io.jangada.node.internal.protocol;

import io.jangada.raft.Status;

/**
 * Decides when a member whose state machine is damaged stops serving to replace it. A state never
 * goes back, so the member must stop applying before a peer captures the snapshot. It does that
 * only if patches do not help, in its turn, and once a peer has read a whole snapshot without
 * error. It resumes with its old state if the download fails.
 */
public final class StateReplacement {
    // All in election timeouts.
    private static final int HAND_OVER_TIMEOUTS = 3;
    private static final int UNAIDED_TIMEOUTS = 10;
    private static final int STALLED_TIMEOUTS = 60;
    private static final int BACKOFF_TIMEOUTS = 10;

    /** The backoff and the limit for a stall double after a failure, this often at most. */
    private static final int DOUBLINGS_MAX = 6;

    public enum Stage {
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
        RESTORING;

        /** Whether the member refuses requests. */
        public boolean isOutOfService() {
            return this == DRAINING || isPaused();
        }

        /** Whether the member applies no entries, so that reads would only time out. */
        public boolean isPaused() {
            return this == DOWNLOADING || this == RESTORING;
        }
    }

    /** What the peers have said about the snapshot that the member asks for. */
    public enum Source {
        NONE,
        PREPARING,
        VERIFIED
    }

    private final ProtocolState state;
    private final long timeoutNanos;

    private Stage stage = Stage.INTACT;
    private long enteredAtNanos;
    private long aidedAtNanos;
    private long progressAtNanos;
    private long downloadedBytes;
    private long seekingNanos;
    private int failures;

    /** The index that a peer's snapshot must include to show that the peer is intact; or 0. */
    private long probeIndex;

    StateReplacement(ProtocolState state) {
        this.state = state;
        this.timeoutNanos = state.timeoutNanos;
    }

    Stage stage() {
        return stage;
    }

    void review(ProtocolInput.StateReviewed facts) {
        long now = state.now();
        if (facts.source() != Source.NONE) {
            aidedAtNanos = now;
        }
        if (facts.downloadedBytes() > downloadedBytes) {
            downloadedBytes = facts.downloadedBytes();
            progressAtNanos = now;
        }
        Stage next = next(facts, now);
        if (next != stage) {
            enter(next, facts.outOfSpace(), now);
        }
        if (stage == Stage.INTACT || stage == Stage.PATCHING || stage == Stage.BACKING_OFF) {
            state.turns.release();
        } else {
            state.turns.request(!stage.isOutOfService());
        }
        state.emit(plan(facts));
    }

    private ProtocolOutput plan(ProtocolInput.StateReviewed facts) {
        boolean downloads = stage == Stage.DOWNLOADING;
        if (stage != Stage.SEEKING_SOURCE && stage != Stage.DRAINING && !downloads) {
            return new ProtocolOutput.ReplaceState(stage, 0, 0, false);
        }
        Status status = state.raft.status();
        long stored = Math.max(status.snapshotIndex(), facts.storedIndex());
        long ahead = Math.max(state.facts.dispatchedIndex(), stored) + 1;
        probeIndex = probeIndex == 0 ? ahead : probeIndex;
        // In an idle cluster no peer would get ahead of this member.
        boolean needsEntry =
                status.lastLogIndex() < (downloads ? ahead : probeIndex)
                        && !state.timers.isRunning(RuleTimer.EMPTY_ENTRY)
                        && status.leader() != null
                        && !facts.peers().connected().isEmpty();
        if (needsEntry) {
            state.timers.start(RuleTimer.EMPTY_ENTRY, timeoutNanos / 2);
        }
        return new ProtocolOutput.ReplaceState(
                stage,
                probeIndex <= status.commitIndex() ? probeIndex : 0,
                downloads && ahead <= status.commitIndex() ? ahead : 0,
                needsEntry);
    }

    private void enter(Stage next, boolean outOfSpace, long now) {
        if (next == Stage.INTACT) {
            failures = 0;
            state.inform("the damaged state was replaced");
        } else if (next == Stage.DRAINING) {
            seekingNanos = now - enteredAtNanos;
            state.inform(
                    "another member has an intact state; refusing requests until its snapshot has"
                            + " replaced the damaged state");
        } else if (next == Stage.BACKING_OFF && stage == Stage.DOWNLOADING) {
            failures = Math.min(DOUBLINGS_MAX, failures + 1);
            String cause =
                    outOfSpace
                            ? "the disk has no room for the snapshot"
                            : "the snapshot did not arrive";
            state.warn(cause + "; serving from the damaged state until the next attempt");
        }
        if (stage == Stage.INTACT || stage == Stage.DOWNLOADING) {
            probeIndex = 0;
        }
        state.timers.stop(RuleTimer.EMPTY_ENTRY);
        stage = next;
        enteredAtNanos = now;
        aidedAtNanos = now;
        progressAtNanos = now;
        downloadedBytes = 0;
    }

    private Stage next(ProtocolInput.StateReviewed facts, long now) {
        if (!facts.damaged()) {
            return Stage.INTACT;
        }
        if (facts.restoring()) {
            return Stage.RESTORING;
        }
        if (facts.halted()) {
            return Stage.DOWNLOADING;
        }
        if (facts.patching() && stage != Stage.DOWNLOADING) {
            return Stage.PATCHING;
        }
        long timeouts = (now - enteredAtNanos) / timeoutNanos;
        boolean unaided = now - aidedAtNanos >= UNAIDED_TIMEOUTS * timeoutNanos;
        return switch (stage) {
            case INTACT, PATCHING, RESTORING -> Stage.AWAITING_TURN;
            case BACKING_OFF ->
                    timeouts >= BACKOFF_TIMEOUTS << failures ? Stage.AWAITING_TURN : stage;
            case AWAITING_TURN -> state.turns.hasTurn() ? Stage.SEEKING_SOURCE : stage;
            case SEEKING_SOURCE -> {
                if (!state.turns.hasTurn()) {
                    yield Stage.AWAITING_TURN;
                }
                if (facts.source() == Source.VERIFIED) {
                    yield Stage.DRAINING;
                }
                yield unaided ? Stage.BACKING_OFF : stage;
            }
            case DRAINING ->
                    timeouts >= (state.isLeader() ? HAND_OVER_TIMEOUTS : 1)
                            ? Stage.DOWNLOADING
                            : stage;
            case DOWNLOADING ->
                    unaided || facts.outOfSpace() || isStalled(now) ? Stage.BACKING_OFF : stage;
        };
    }

    /** Verifying a snapshot shows no progress, and takes about as long as it did the first time. */
    private boolean isStalled(long now) {
        return now - progressAtNanos
                >= (STALLED_TIMEOUTS * timeoutNanos + 2 * seekingNanos) << failures;
    }
}

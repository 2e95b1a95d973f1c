package io.jangada.raft.internal;

import io.jangada.raft.Malformed;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.internal.check.Check;

/**
 * The leader's replication state for one follower: how far its log matches and what is in flight to
 * it.
 *
 * <p>While <em>probing</em>, the leader searches for the point where the logs match and keeps one
 * message in flight. Once they match it <em>replicates</em>: it sends without waiting for
 * responses, within a window that limits both messages and bytes.
 */
final class FollowerProgress {
    private final int windowMessagesMax;
    private final long windowBytesMax;

    /**
     * The highest index known to match the leader's log and to be durable at the follower. It never
     * decreases.
     */
    private long matchIndex;

    /**
     * The index of the next entry to send; at least 1. It is above {@code matchIndex} unless the
     * follower reports that corruption cost it the end of its log, in which case it moves back to
     * where the repair starts.
     */
    private long nextIndex;

    /**
     * True while probing and false while replicating. While it is true, the window is empty and
     * sending does not advance {@code nextIndex}.
     */
    private boolean probing = true;

    /**
     * Whether a probe or a snapshot offer is unanswered, which pauses sending. It is true only
     * while probing.
     */
    private boolean probeInFlight;

    /** Whether a snapshot was offered in the current heartbeat interval. */
    private boolean snapshotOffered;

    /** The commitIndex in the last AppendEntries sent to the follower. */
    private long sentCommit;

    /** The highest read round that the follower has acknowledged. It never decreases. */
    private long ackedRound;

    /**
     * For a learner, the index that it must reach to finish its current catch-up round; 0 before
     * the first round (Raft thesis §4.2.1).
     */
    private long catchUpTargetIndex;

    /** When the current catch-up round began. */
    private long catchUpStartNanos;

    /** Whether the last finished catch-up round took less than the minimum election timeout. */
    private boolean caughtUp;

    /** The last index of each AppendEntries in flight, oldest first. */
    private final long[] windowLastIndexes;

    /** The payload size of each AppendEntries in flight, oldest first. */
    private final long[] windowBytes;

    /** The number of AppendEntries in flight; at most {@code windowMessagesMax}. */
    private int messagesInFlight;

    /**
     * The total payload size in flight. A single large entry may push it above {@code
     * windowBytesMax}.
     */
    private long bytesInFlight;

    FollowerProgress(Settings settings, long nextIndex) {
        windowMessagesMax = settings.windowMessagesMax();
        windowBytesMax = settings.windowBytesMax();
        windowLastIndexes = new long[windowMessagesMax];
        windowBytes = new long[windowMessagesMax];
        this.nextIndex = nextIndex;
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    boolean isProbing() {
        return probing;
    }

    boolean isProbeInFlight() {
        return probeInFlight;
    }

    /** Whether any message to the follower still awaits a response. */
    boolean hasMessagesInFlight() {
        return probeInFlight || messagesInFlight > 0;
    }

    boolean isSnapshotOffered() {
        return snapshotOffered;
    }

    /** Records a snapshot offer, which pauses replication until the follower responds. */
    void onSnapshotOffered() {
        startProbing(nextIndex);
        probeInFlight = true;
        snapshotOffered = true;
    }

    /**
     * Starts a heartbeat interval: allows another snapshot offer, and merges a full window into one
     * slot. Otherwise a few small messages could fill the window of a follower with a slow disk,
     * which would then receive nothing more until its next fsync.
     */
    void startHeartbeatInterval() {
        snapshotOffered = false;
        if (messagesInFlight == windowMessagesMax) {
            windowLastIndexes[0] = windowLastIndexes[messagesInFlight - 1];
            windowBytes[0] = bytesInFlight;
            messagesInFlight = 1;
        }
    }

    long sentCommit() {
        return sentCommit;
    }

    void setSentCommit(long commitIndex) {
        sentCommit = commitIndex;
    }

    long ackedRound() {
        return ackedRound;
    }

    void ackRound(long round) {
        ackedRound = Math.max(ackedRound, round);
    }

    /**
     * Updates a learner's catch-up rounds after a response. Each round targets the leader's last
     * index at the end of the previous round. A round shorter than the minimum election timeout
     * shows that little remains to replicate.
     */
    void updateCatchUp(long lastLogIndex, RaftTimers timers) {
        if (catchUpTargetIndex == 0 || matchIndex >= catchUpTargetIndex) {
            caughtUp = catchUpTargetIndex > 0 && timers.isRecent(catchUpStartNanos);
            catchUpTargetIndex = lastLogIndex;
            catchUpStartNanos = timers.nowNanos();
        }
    }

    /**
     * Whether the learner may be promoted. A learner that is silent, or whose current round has
     * outlasted the minimum election timeout, may have fallen behind again.
     */
    boolean isCaughtUp(RaftTimers timers) {
        return caughtUp && timers.isRecent(catchUpStartNanos);
    }

    /**
     * The most payload bytes that the window allows in the next message; 0 means that nothing may
     * be sent.
     */
    long availableBytes() {
        if (probing) {
            return probeInFlight ? 0 : windowBytesMax;
        }
        return messagesInFlight == windowMessagesMax
                ? 0
                : Math.max(0, windowBytesMax - bytesInFlight);
    }

    void onSent(long last, long bytes) {
        if (probing) {
            probeInFlight = true;
            return;
        }
        windowLastIndexes[messagesInFlight] = last;
        windowBytes[messagesInFlight++] = bytes;
        bytesInFlight += bytes;
        nextIndex = last + 1;
    }

    /**
     * Records that the follower's log matches and is durable up to {@code index}. Returns whether
     * {@code matchIndex} advanced.
     */
    boolean updateMatchIndex(long index) {
        if (probing && index >= nextIndex - 1) {
            probing = false;
            probeInFlight = false;
            nextIndex = index + 1;
        }
        if (!probing) {
            nextIndex = Math.max(nextIndex, index + 1);
            releaseWindow(index);
        }
        if (index <= matchIndex) {
            return false;
        }
        matchIndex = index;
        return true;
    }

    private void releaseWindow(long index) {
        int done = 0;
        while (done < messagesInFlight && windowLastIndexes[done] <= index) {
            bytesInFlight -= windowBytes[done++];
        }
        if (done > 0) {
            System.arraycopy(
                    windowLastIndexes, done, windowLastIndexes, 0, messagesInFlight - done);
            System.arraycopy(windowBytes, done, windowBytes, 0, messagesInFlight - done);
            messagesInFlight -= done;
        }
    }

    /**
     * Whether a rejection at {@code prevLogIndex} answers the current probe or, while replicating,
     * lies beyond {@code matchIndex}. Any other rejection is stale.
     */
    boolean isCurrentRejection(long prevLogIndex) {
        return probing ? prevLogIndex == nextIndex - 1 : prevLogIndex > matchIndex;
    }

    /** Empties the window and starts probing at index {@code next}. */
    void startProbing(long next) {
        Check.that(next >= 1, "nextIndex must be at least 1");
        probing = true;
        probeInFlight = false;
        messagesInFlight = 0;
        bytesInFlight = 0;
        nextIndex = next;
    }

    /** Goes back to probing, because the messages in flight may have been lost. */
    void onMessagesLost() {
        startProbing(probing ? nextIndex : matchIndex + 1);
    }

    PeerStatus status(ServerId peer, RaftTimers timers, int position) {
        return new PeerStatus(
                peer,
                matchIndex,
                nextIndex,
                probing,
                !timers.isSilent(position),
                isCaughtUp(timers),
                messagesInFlight);
    }

    void encode(CodecWriter to) {
        to.writeVarint(matchIndex);
        to.writeVarint(nextIndex);
        to.writeBoolean(probing);
        to.writeBoolean(probeInFlight);
        to.writeBoolean(snapshotOffered);
        to.writeVarint(sentCommit);
        to.writeVarint(ackedRound);
        to.writeVarint(catchUpTargetIndex);
        to.writeVarint(catchUpStartNanos);
        to.writeBoolean(caughtUp);
        to.writeVarint(messagesInFlight);
        for (int i = 0; i < messagesInFlight; i++) {
            to.writeVarint(windowLastIndexes[i]);
            to.writeVarint(windowBytes[i]);
        }
    }

    static FollowerProgress decode(CodecReader from, Settings settings) throws Malformed {
        FollowerProgress progress = new FollowerProgress(settings, 1);
        progress.matchIndex = from.readNonNegative();
        progress.nextIndex = from.readNonNegative();
        CodecReader.require(progress.nextIndex >= 1, "nextIndex must be at least 1");
        progress.probing = from.readBoolean();
        progress.probeInFlight = from.readBoolean();
        progress.snapshotOffered = from.readBoolean();
        progress.sentCommit = from.readNonNegative();
        progress.ackedRound = from.readNonNegative();
        progress.catchUpTargetIndex = from.readNonNegative();
        progress.catchUpStartNanos = from.readNonNegative();
        progress.caughtUp = from.readBoolean();
        progress.messagesInFlight = from.readSize();
        CodecReader.require(
                progress.messagesInFlight <= settings.windowMessagesMax(),
                "more messages are in flight than windowMessagesMax allows");
        for (int i = 0; i < progress.messagesInFlight; i++) {
            progress.windowLastIndexes[i] = from.readNonNegative();
            progress.windowBytes[i] = from.readNonNegative();
            progress.bytesInFlight += progress.windowBytes[i];
        }
        return progress;
    }
}

package io.jangada.node.internal.proposal;

import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.raft.Bytes;
import io.jangada.raft.Settings;

import org.jspecify.annotations.Nullable;

import java.util.function.LongToIntFunction;

/**
 * Cuts this member's current large command into fragments, and decides which to send next. It is a
 * go-back-N sender: a fragment counts as acknowledged when this member has applied it, and only a
 * window of bytes may be unacknowledged. A large command therefore fills no queue on its way, and
 * other members' commands pass between its fragments. Owned by the driver.
 */
public final class FragmentSender {
    /** A leader drops forwarded fragments while its WAL's queue is full, so several must fit. */
    private static final int WINDOWS_PER_QUEUE = 4;

    private final int partBytes;
    private final long windowBytesMax;
    private final long timeoutNanos;
    private final LongToIntFunction assembledBytes;

    /**
     * Falls to one fragment at a timeout and grows by what is acknowledged, as in TCP's slow start.
     * The leader may merely be slow, and a whole window at each timeout would keep it so.
     */
    private long windowBytes;

    private long sequence;
    private int sentBytes;
    private int acknowledgedBytes;

    /** When a fragment was last acknowledged, or the first unacknowledged one was sent. */
    private long progressAtNanos;

    /**
     * @param assembledBytes returns how much this member has applied of its command with the given
     *     sequence number
     */
    public FragmentSender(Settings core, WriteAheadLog wal, LongToIntFunction assembledBytes) {
        long payloadBytes = Math.min(core.appendBytesMax(), wal.limits().payloadBytesMax());
        this.partBytes = (int) Math.max(1, payloadBytes - Fragment.HEADER_BYTES);
        this.windowBytesMax =
                Math.clamp(
                        wal.limits().queueBytesMax() / WINDOWS_PER_QUEUE, 1, core.windowBytesMax());
        this.windowBytes = windowBytesMax;
        this.timeoutNanos = core.electionTimeoutMin();
        this.assembledBytes = assembledBytes;
    }

    /** Returns the fragment to send now, or null if the window is full or all were sent. */
    @Nullable Fragment next(ProposalId id, Bytes command, long now) {
        if (id.sequence() != sequence) {
            sequence = id.sequence();
            rewind();
        }
        int acknowledged = assembledBytes.applyAsInt(sequence);
        if (acknowledged == acknowledgedBytes && now - progressAtNanos >= timeoutNanos) {
            if (sentBytes > acknowledged) {
                windowBytes = 1;
            }
            rewind();
        }
        if (acknowledged > acknowledgedBytes) {
            windowBytes = Math.min(windowBytesMax, windowBytes + acknowledged - acknowledgedBytes);
        }
        if (acknowledged != acknowledgedBytes || sentBytes <= acknowledged) {
            progressAtNanos = now;
        }
        acknowledgedBytes = acknowledged;
        sentBytes = Math.max(sentBytes, acknowledged);
        if (sentBytes == command.size() || sentBytes - acknowledged >= windowBytes) {
            return null;
        }
        int end = sentBytes + Math.min(partBytes, command.size() - sentBytes);
        return new Fragment(id, command.size(), sentBytes, command.slice(sentBytes, end));
    }

    /** Called when the log or the transport has accepted the result of {@link #next}. */
    void onSent(Fragment fragment) {
        sentBytes = fragment.offset() + fragment.part().size();
    }

    /** Continues at the first unacknowledged byte, because the fragments after it may be lost. */
    void rewind() {
        sentBytes = 0;
    }
}

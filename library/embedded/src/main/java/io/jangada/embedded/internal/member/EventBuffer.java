package io.jangada.embedded.internal.member;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.Positioned;
import io.jangada.embedded.RaftPosition;
import io.jangada.embedded.internal.remote.PollResponse;
import io.jangada.node.RaftCodec;
import io.jangada.raft.Bytes;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/** A member's latest events of one topic, which all subscribers read. The apply thread owns it. */
public final class EventBuffer<E> {
    private static final System.Logger LOG = System.getLogger(EventBuffer.class.getName());
    private static final int EVENT_BYTES_MAX = 1 << 20;
    private static final int RESPONSE_BYTES = 64 << 10;

    /** The heap that an event takes besides its encoding. */
    private static final int OVERHEAD_BYTES = 128;

    private record Key(long index, int ordinal) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparingLong(Key::index).thenComparingInt(Key::ordinal);

        static Key endOf(long index) {
            return new Key(index, Integer.MAX_VALUE);
        }

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }

        String describe() {
            return switch (ordinal) {
                case -1 -> "the start of index " + index;
                case Integer.MAX_VALUE -> "the end of index " + index;
                default -> "ordinal " + ordinal + " of index " + index;
            };
        }

        RaftPosition in(LongUnaryOperator idAt) {
            return new RaftPosition(idAt.applyAsLong(index), index, ordinal);
        }
    }

    private final String topic;
    private final RaftCodec<E> codec;
    private final long bytesMax;
    private final String overflowCause;
    private final TreeMap<Key, Bytes> events = new TreeMap<>();
    private long bytes;

    /** The latest event, or the latest position that a subscriber may have. */
    private Key last = Key.endOf(0);

    /** The latest event that is gone. */
    private Key dropped = last;

    /** Why it is gone, for the subscriber's error. */
    private String dropCause = "";

    private boolean hasWarned;

    public EventBuffer(String topic, RaftCodec<E> codec, long bytesMax) {
        this.topic = topic;
        this.codec = codec;
        this.bytesMax = bytesMax;
        this.overflowCause = "its buffer of " + bytesMax + " bytes has dropped one";
    }

    RaftCodec<E> codec() {
        return codec;
    }

    public void add(long index, E event) {
        if (last.compareTo(Key.endOf(index)) >= 0) {
            // Subscribers may have passed that index, so the loss must lie ahead of them.
            reject(
                    new Key(last.index + 1, -1),
                    index,
                    "the entry being applied has a higher index, or there is none");
            return;
        }
        last = new Key(index, index == last.index ? last.ordinal + 1 : 0);
        try {
            Bytes encoded = codec.encode(event);
            long limit = Math.min(EVENT_BYTES_MAX, bytesMax - OVERHEAD_BYTES);
            if (encoded.size() > limit) {
                throw new IllegalArgumentException(
                        "it has %d bytes, but the limit is %d".formatted(encoded.size(), limit));
            }
            // A copy, because a slice of a command would retain all of that.
            events.put(last, Bytes.owned(encoded.toArray()));
            bytes += OVERHEAD_BYTES + encoded.size();
        } catch (IllegalArgumentException unusable) {
            reject(last, index, String.valueOf(unusable.getMessage()));
        }
        while (bytes > bytesMax) {
            var oldest = events.pollFirstEntry();
            bytes -= OVERHEAD_BYTES + oldest.getValue().size();
            drop(oldest.getKey(), overflowCause);
        }
    }

    private static Key max(Key one, Key other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private void drop(Key event, String cause) {
        if (event.compareTo(dropped) > 0) {
            dropped = event;
            dropCause = cause;
        }
    }

    private void reject(Key event, long index, String cause) {
        drop(
                event,
                "it has rejected one that was emitted with index %d: %.200s"
                        .formatted(index, cause));
        LOG.log(
                hasWarned ? Level.DEBUG : Level.WARNING,
                "the subscribers of topic %s lose the event at index %d: %s"
                        .formatted(topic, index, cause));
        hasWarned = true;
    }

    /**
     * Returns the next 64 KiB of events, or one that is larger. Call it between two batches.
     *
     * @param restoredIndex the last entry whose effect the state machine got without applying it
     * @param idAt gives the cluster id of the position at an index
     * @throws io.jangada.embedded.RaftException if an event after the position may be missing
     */
    PollResponse read(
            RaftPosition after, long restoredIndex, long appliedIndex, LongUnaryOperator idAt) {
        Key from = new Key(after.index(), after.ordinal());
        Key complete = max(dropped, Key.endOf(restoredIndex));
        if (from.compareTo(complete) < 0) {
            throw RaftExceptions.of(
                    FailureReason.EVENTS_LOST,
                    "the subscriber of topic %s is at %s, but the member has all events only after %s, where %s"
                            .formatted(
                                    topic,
                                    from.describe(),
                                    complete.describe(),
                                    complete.equals(dropped)
                                            ? dropCause
                                            : "it has loaded a snapshot or its stored state"));
        }
        last = max(last, Key.endOf(appliedIndex));
        List<Positioned<Bytes>> found = new ArrayList<>();
        int size = 0;
        for (var event : events.subMap(from, false, Key.endOf(appliedIndex), true).entrySet()) {
            size += PollResponse.VALUE_HEADER_BYTES + event.getValue().size();
            if (size > RESPONSE_BYTES && !found.isEmpty()) {
                return new PollResponse(found.getLast().position(), found);
            }
            found.add(new Positioned<>(event.getValue(), event.getKey().in(idAt)));
        }
        return new PollResponse(Key.endOf(appliedIndex).in(idAt), found);
    }
}

package io.jangada.server.etcd.watch;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;

import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.Reservation;
import io.jangada.kv.Event;
import io.jangada.server.etcd.rpc.EventField;
import io.jangada.server.etcd.rpc.HeaderField;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A watch response without its watch ID, encoded once and shared by all watchers that receive it.
 * Its content is immutable, and its memory counts once however many queues hold it.
 */
final class EncodedWatchResponse {
    /** This object, its byte strings, their arrays and its charge. */
    private static final int OVERHEAD_BYTES = 192;

    private static final ByteString FRAGMENT_FIELD =
            WatchResponse.newBuilder().setFragment(true).build().toByteString();

    /** The encoded fields that precede the watch ID. */
    private final ByteString header;

    /** Those that follow it. */
    private final ByteString body;

    private final int events;

    // Owned by the watch thread.
    boolean offered;

    /** The watch thread replaces it only while there is no holder. */
    private volatile @Nullable Reservation charge;

    private final AtomicInteger holders = new AtomicInteger();

    private EncodedWatchResponse(ByteString header, ByteString body, int events) {
        this.header = header;
        this.body = body;
        this.events = events;
    }

    /** Encodes {@code response} without its watch ID. */
    static EncodedWatchResponse of(WatchResponse response) {
        WatchResponse.Builder first = WatchResponse.newBuilder();
        if (response.hasHeader()) {
            first.setHeader(response.getHeader());
        }
        return new EncodedWatchResponse(
                first.build().toByteString(),
                response.toBuilder().clearHeader().clearWatchId().build().toByteString(),
                response.getEventsCount());
    }

    static EncodedWatchResponse of(HeaderField header, List<Event> events) {
        MessageLayout body =
                new MessageLayout().addElements(events.size(), i -> new EventField(events.get(i)));
        return new EncodedWatchResponse(encode(header), encode(body), events.size());
    }

    private static ByteString encode(MessagePart fields) {
        return UnsafeByteOperations.unsafeWrap(MessageEncoder.toProtobuf(fields));
    }

    int events() {
        return events;
    }

    /** Returns the size of the message for the watcher {@code id}. */
    int bytes(long id) {
        return header.size()
                + body.size()
                + (id == 0
                        ? 0
                        : CodedOutputStream.computeInt64Size(
                                WatchResponse.WATCH_ID_FIELD_NUMBER, id));
    }

    /** Returns that message with its gRPC prefix, without a copy of long events. */
    ByteString frame(long id) {
        ByteBuffer head =
                ByteBuffer.allocate(MessageEncoder.GRPC_PREFIX_BYTES + bytes(id) - body.size());
        header.copyTo(head.put((byte) 0).putInt(bytes(id)));
        if (id != 0) {
            WatchResponse.newBuilder().setWatchId(id).build().toByteString().copyTo(head);
        }
        return UnsafeByteOperations.unsafeWrap(head.array()).concat(body);
    }

    /** Returns that message as an object. */
    WatchResponse decode(long id) {
        try {
            return WatchResponse.newBuilder()
                    .mergeFrom(header)
                    .mergeFrom(body)
                    .setWatchId(id)
                    .build();
        } catch (InvalidProtocolBufferException impossible) {
            throw new UncheckedIOException("this member encoded a malformed response", impossible);
        }
    }

    long heapBytes() {
        return OVERHEAD_BYTES + HeapCost.ofArray(bytes(0));
    }

    /** Takes over the memory for this response, and makes the caller its first holder. */
    void charge(Reservation reservation) {
        charge = reservation;
        holders.set(1);
    }

    /** Adds a holder. Returns false if the response has no memory. */
    boolean tryHold() {
        return holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /** The last holder releases the memory. */
    void drop() {
        Reservation held = requireNonNull(charge);
        if (holders.decrementAndGet() == 0) {
            held.close();
        }
    }

    /** Only a holder may ask. */
    boolean isContended() {
        return requireNonNull(charge).isContended();
    }

    /**
     * Cuts a response with only events into the messages for the watcher {@code id}, which share
     * its bytes. Each is smaller than {@code bytesMax}, unless it has only one event.
     */
    List<EncodedWatchResponse> fragments(long id, long bytesMax) {
        if (bytes(0) < bytesMax) {
            return List.of(this);
        }
        long room = bytesMax - (bytes(id) - body.size()) - FRAGMENT_FIELD.size();
        List<EncodedWatchResponse> fragments = new ArrayList<>();
        CodedInputStream in = body.newCodedInput();
        int start = 0;
        int count = 0;
        for (int i = 0; i < events; i++, count++) {
            int position = in.getTotalBytesRead();
            if (skipField(in) - start >= room && count > 0) {
                ByteString part = FRAGMENT_FIELD.concat(body.substring(start, position));
                fragments.add(new EncodedWatchResponse(header, part, count));
                start = position;
                count = 0;
            }
        }
        fragments.add(new EncodedWatchResponse(header, body.substring(start), count));
        return fragments;
    }

    /** Returns the position after the field. */
    private static int skipField(CodedInputStream in) {
        try {
            in.skipField(in.readTag());
            return in.getTotalBytesRead();
        } catch (IOException impossible) {
            throw new UncheckedIOException("this member encoded a malformed event", impossible);
        }
    }
}

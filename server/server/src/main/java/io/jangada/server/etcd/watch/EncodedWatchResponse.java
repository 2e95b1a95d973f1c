package io.jangada.server.etcd.watch;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;

import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.Reservation;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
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

    private final ByteString header;
    private final ByteString body;
    private final int events;

    // Owned by the watch thread.
    boolean offered;

    /** The watch thread replaces it only while there is no holder. */
    private volatile @Nullable Reservation charge;

    private final AtomicInteger holders = new AtomicInteger();

    /**
     * @param header the encoded field that precedes the watch ID
     * @param body the encoded fields that follow it
     * @param events the number of events in the response
     */
    EncodedWatchResponse(ByteString header, ByteString body, int events) {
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

    ByteString header() {
        return header;
    }

    ByteString body() {
        return body;
    }

    int events() {
        return events;
    }

    /** Returns the encoded size without a watch ID. */
    int bytes() {
        return header.size() + body.size();
    }

    long heapBytes() {
        return OVERHEAD_BYTES + HeapCost.ofArray(bytes());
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
     * Cuts a response with only events into fragments, which share its bytes. Each is smaller than
     * {@code bytesMax}, unless it has only one event.
     */
    List<EncodedWatchResponse> fragments(long bytesMax) {
        long room = bytesMax - header.size() - FRAGMENT_FIELD.size();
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

    /** Decodes the response, which has no watch ID. */
    WatchResponse decode() {
        try {
            return WatchResponse.newBuilder().mergeFrom(header).mergeFrom(body).build();
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(
                    "cannot decode a watch response that this member encoded", impossible);
        }
    }
}

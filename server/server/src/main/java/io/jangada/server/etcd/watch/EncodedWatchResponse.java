package io.jangada.server.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.memory.HeapCost;

import org.jspecify.annotations.Nullable;

/**
 * A watch response without its watch ID, encoded once and shared by all watchers that receive it.
 * Its content is immutable.
 */
final class EncodedWatchResponse {
    /** This object, its byte strings, their arrays and its charge. */
    private static final int OVERHEAD_BYTES = 192;

    private final ByteString header;
    private final ByteString body;
    private final int events;

    // Owned by the watch thread.
    boolean offered;
    @Nullable SharedCharge charge;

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

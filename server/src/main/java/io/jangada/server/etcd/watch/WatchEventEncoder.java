package io.jangada.server.etcd.watch;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.kv.Event;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseMapper;

import java.util.List;

/**
 * Encodes watch events, and reuses the result for consecutive watchers that receive the same
 * events. Owned by the watch thread.
 */
final class WatchEventEncoder {
    private static final int BATCH_EVENTS = 512;

    private static final EncodedWatchResponse EMPTY =
            EncodedWatchResponse.of(WatchResponse.getDefaultInstance());

    private List<Event> lastEvents = List.of();
    private long revision;
    private EncodedWatchResponse cached = EMPTY;

    /**
     * @param revision the store's revision, for the header
     */
    @SuppressWarnings("ReferenceEquality") // Watchers of the same events get the same list.
    EncodedWatchResponse encodeCached(List<Event> events, long revision, RequestExecutor executor) {
        if (events != lastEvents || this.revision != revision) {
            clear(); // the previous response may be large
            cached = encode(events, executor.header(revision));
            lastEvents = events;
            this.revision = revision;
        }
        return cached;
    }

    /**
     * Encodes a batch of events at a time, because the protobuf objects of a large revision take
     * several times its encoded size. Encoded messages that follow each other parse as one.
     */
    private static EncodedWatchResponse encode(List<Event> events, ResponseHeader header) {
        ByteString encoded = ByteString.EMPTY;
        for (int first = 0; first < events.size(); first += BATCH_EVENTS) {
            WatchResponse.Builder batch = WatchResponse.newBuilder();
            for (Event event :
                    events.subList(first, Math.min(events.size(), first + BATCH_EVENTS))) {
                batch.addEvents(ResponseMapper.event(event, true));
            }
            encoded = encoded.concat(batch.build().toByteString());
        }
        ByteString head = WatchResponse.newBuilder().setHeader(header).build().toByteString();
        return new EncodedWatchResponse(head, encoded, events.size());
    }

    /** Drops the cached response, so that it can be garbage collected. */
    void clear() {
        lastEvents = List.of();
        cached = EMPTY;
    }
}

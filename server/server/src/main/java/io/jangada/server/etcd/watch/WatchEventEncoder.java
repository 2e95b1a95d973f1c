package io.jangada.server.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.kv.Event;
import io.jangada.server.etcd.rpc.EventField;
import io.jangada.server.etcd.rpc.HeaderField;
import io.jangada.server.etcd.rpc.RequestExecutor;

import java.util.List;

/**
 * Encodes watch events, and reuses the result for consecutive watchers that receive the same
 * events. Owned by the watch thread.
 */
final class WatchEventEncoder {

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
            cached = encode(events, executor.headerField(revision));
            lastEvents = events;
            this.revision = revision;
        }
        return cached;
    }

    private static EncodedWatchResponse encode(List<Event> events, HeaderField header) {
        return new EncodedWatchResponse(
                encode(new MessageLayout().add(header)),
                encode(
                        new MessageLayout()
                                .addElements(events.size(), i -> new EventField(events.get(i)))),
                events.size());
    }

    private static ByteString encode(MessageLayout fields) {
        return UnsafeByteOperations.unsafeWrap(MessageEncoder.toProtobuf(fields));
    }

    /** Drops the cached response, so that it can be garbage collected. */
    void clear() {
        lastEvents = List.of();
        cached = EMPTY;
    }
}

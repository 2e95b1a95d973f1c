package io.jangada.standby.etcd;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.WireFormat;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.source.StandbyException.Kind;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One watch of the source, read by one thread at a time. A response stays encoded until its events
 * are taken, because half a million deletes would take ten times their size as objects.
 */
final class WatchCall {
    private static final MethodDescriptor<WatchRequest, byte[]> WATCH =
            WatchGrpc.getWatchMethod().toBuilder(
                            WatchGrpc.getWatchMethod().getRequestMarshaller(), new Encoded())
                    .build();

    private static final int EVENTS_TAG =
            (WatchResponse.EVENTS_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private static final class Encoded implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                // readAllBytes would allocate 16 KiB for each response.
                return message instanceof KnownLength
                        ? message.readNBytes(message.available())
                        : message.readAllBytes();
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
    }

    private final SourceChannel channel;
    private final WatchCreateRequest request;
    private volatile @Nullable ResponseQueue responses;
    private volatile boolean isCancelled;

    WatchCall(SourceChannel channel, WatchCreateRequest request) {
        this.channel = channel;
        this.request = request;
    }

    /** A watch from a compacted revision is cancelled with the compact revision. */
    static long findCompactRevision(SourceChannel channel, ByteString key, long compacted)
            throws StatusException, InterruptedException, TimeoutException {
        WatchCreateRequest.Builder create =
                WatchCreateRequest.newBuilder().setKey(key).setStartRevision(compacted);
        BlockingClientCall<WatchRequest, WatchResponse> call =
                channel.stream(
                        WatchGrpc.getWatchMethod(),
                        WatchRequest.newBuilder().setCreateRequest(create).build());
        try {
            WatchResponse response;
            do {
                response = call.read(SourceChannel.CALL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            } while (response != null && !response.getCanceled() && response.getCreated());
            if (response == null || response.getCompactRevision() <= compacted) {
                throw channel.failed("a watch has not told the compact revision");
            }
            return response.getCompactRevision();
        } finally {
            call.cancel("the watch has served its purpose", null);
        }
    }

    /** Waits for a response that has events, and returns those of all that have arrived. */
    SourceConnection.Events next() throws StatusException, InterruptedException, IOException {
        ResponseQueue queue = responses;
        if (queue == null) {
            responses =
                    queue =
                            ResponseQueue.start(
                                    channel.newCall(WATCH),
                                    WatchRequest.newBuilder().setCreateRequest(request).build());
            if (isCancelled) {
                queue.cancel();
            }
        }
        List<Iterator<KeyValue>> parts = new ArrayList<>();
        boolean isFragment = false;
        long replayRevision = 0;
        while (parts.isEmpty()) {
            for (byte[] encoded : takeAll(queue)) {
                WatchResponse head = withoutEvents(encoded);
                requireOpen(head);
                PeekingIterator<KeyValue> events = Iterators.peekingIterator(eventsOf(encoded));
                if (events.hasNext()) {
                    parts.add(events);
                    isFragment = head.getFragment();
                    // A watch that is in sync gets each revision in a response of that revision.
                    long revision = head.getHeader().getRevision();
                    replayRevision = revision > events.peek().modRevision() ? revision : 0;
                }
            }
        }
        return new SourceConnection.Events(
                Iterators.concat(parts.iterator()), isFragment, replayRevision);
    }

    void cancel() {
        isCancelled = true;
        ResponseQueue queue = responses;
        if (queue != null) {
            queue.cancel();
        }
    }

    private void requireOpen(WatchResponse head) {
        if (head.getCompactRevision() != 0) {
            throw new StandbyException(
                    Kind.COMPACTED,
                    "the source has compacted its history at revision "
                            + head.getCompactRevision());
        }
        if (head.getCanceled()) {
            throw channel.failed("the watch was cancelled: " + head.getCancelReason());
        }
    }

    private List<byte[]> takeAll(ResponseQueue from) throws StatusException, InterruptedException {
        try {
            List<byte[]> taken = from.takeAll();
            if (taken.isEmpty()) {
                throw channel.failed("the watch has ended");
            }
            return taken;
        } catch (StatusException failure) {
            if (failure.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                throw new StandbyException(Kind.UNWATCHABLE, channel.explain(failure).reason());
            }
            throw failure;
        }
    }

    private static WatchResponse withoutEvents(byte[] encoded) throws IOException {
        WatchResponse.Builder head = WatchResponse.newBuilder();
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        while (!in.isAtEnd()) {
            int start = in.getTotalBytesRead();
            int tag = in.readTag();
            in.skipField(tag);
            if (tag != EVENTS_TAG) {
                head.mergeFrom(encoded, start, in.getTotalBytesRead() - start);
            }
        }
        return head.build();
    }

    private Iterator<KeyValue> eventsOf(byte[] encoded) {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        return new AbstractIterator<>() {
            @Override
            protected @Nullable KeyValue computeNext() {
                try {
                    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                        if (tag == EVENTS_TAG) {
                            return toVersion(
                                    in.readMessage(
                                            Event.parser(),
                                            ExtensionRegistryLite.getEmptyRegistry()));
                        }
                        in.skipField(tag);
                    }
                    return endOfData();
                } catch (IOException malformed) {
                    throw channel.failed("an event is malformed: " + malformed.getMessage());
                }
            }
        };
    }

    private KeyValue toVersion(Event event) {
        KeyValue pair = toPair(event.getKv());
        boolean isDelete = event.getType() == Event.EventType.DELETE;
        if (pair.key().isEmpty() || (!isDelete && pair.version() < 1)) {
            throw channel.failed(
                    "an event of revision " + pair.modRevision() + " has no key or no version");
        }
        return isDelete ? KeyValue.tombstone(pair.key(), pair.modRevision()) : pair;
    }

    static KeyValue toPair(io.jangada.api.mvccpb.KeyValue pair) {
        return new KeyValue(
                Key.wrap(pair.getKey().toByteArray()),
                pair.getCreateRevision(),
                pair.getModRevision(),
                pair.getVersion(),
                Value.wrap(pair.getValue().toByteArray()),
                pair.getLease());
    }
}

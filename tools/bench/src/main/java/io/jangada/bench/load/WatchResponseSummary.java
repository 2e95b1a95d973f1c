package io.jangada.bench.load;

import com.google.protobuf.CodedInputStream;

import io.grpc.MethodDescriptor;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.raft.internal.check.Check;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * A partially decoded watch response. Decoding a million events per second in full would make the
 * client the bottleneck.
 *
 * @param events the number of events
 * @param first the oldest put, or {@link WatchedPut#NONE} if there are no events
 * @param last the newest put
 */
record WatchResponseSummary(
        long watchId,
        boolean created,
        boolean canceled,
        int events,
        WatchedPut first,
        WatchedPut last) {
    private static final int LENGTH_DELIMITED = 2;
    private static final int EVENTS_TAG = WatchResponse.EVENTS_FIELD_NUMBER << 3 | LENGTH_DELIMITED;
    private static final int KV_TAG = Event.KV_FIELD_NUMBER << 3 | LENGTH_DELIMITED;
    private static final int VALUE_TAG = KeyValue.VALUE_FIELD_NUMBER << 3 | LENGTH_DELIMITED;
    private static final int REVISION_TAG = KeyValue.MOD_REVISION_FIELD_NUMBER << 3;

    /**
     * The put that an event reports.
     *
     * @param sentNanos the time at which the put was sent, which is stored as its value
     */
    record WatchedPut(long revision, long sentNanos) {
        static final WatchedPut NONE = new WatchedPut(0, 0);
    }

    /** The Watch method with this partial decoding of responses. */
    static final MethodDescriptor<WatchRequest, WatchResponseSummary> METHOD =
            WatchGrpc.getWatchMethod().toBuilder(
                            WatchGrpc.getWatchMethod().getRequestMarshaller(),
                            new SummaryMarshaller())
                    .build();

    private static final class SummaryMarshaller
            implements MethodDescriptor.Marshaller<WatchResponseSummary> {
        @Override
        public InputStream stream(WatchResponseSummary response) {
            throw new UnsupportedOperationException("watch responses are only decoded");
        }

        @Override
        public WatchResponseSummary parse(InputStream stream) {
            try {
                // The whole message is available, and readAllBytes would allocate a much larger
                // buffer.
                return read(stream.readNBytes(stream.available()));
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        }
    }

    /** Decodes a response. Relies on the events being its last field. */
    static WatchResponseSummary read(byte[] bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        long watchId = 0;
        boolean created = false;
        boolean canceled = false;
        int events = 0;
        WatchedPut first = WatchedPut.NONE;
        WatchedPut last = first;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case WatchResponse.WATCH_ID_FIELD_NUMBER << 3 -> watchId = in.readInt64();
                case WatchResponse.CREATED_FIELD_NUMBER << 3 -> created = in.readBool();
                case WatchResponse.CANCELED_FIELD_NUMBER << 3 -> canceled = in.readBool();
                case EVENTS_TAG -> {
                    int length = in.readRawVarint32();
                    boolean end = in.getTotalBytesRead() + length == bytes.length;
                    events++;
                    if (events == 1 || end) {
                        last = readEvent(in, length);
                        first = events == 1 ? last : first;
                    } else {
                        in.skipRawBytes(length);
                    }
                }
                default -> in.skipField(tag);
            }
        }
        return new WatchResponseSummary(watchId, created, canceled, events, first, last);
    }

    private static WatchedPut readEvent(CodedInputStream in, int length) throws IOException {
        int outer = in.pushLimit(length);
        WatchedPut put = WatchedPut.NONE;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == KV_TAG) {
                put = readKeyValue(in, in.readRawVarint32());
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return put;
    }

    private static WatchedPut readKeyValue(CodedInputStream in, int length) throws IOException {
        int outer = in.pushLimit(length);
        long revision = 0;
        long sentNanos = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == REVISION_TAG) {
                revision = in.readInt64();
            } else if (tag == VALUE_TAG) {
                Check.that(
                        in.readRawVarint32() == Long.BYTES,
                        "a watched value must be an 8-byte timestamp");
                sentNanos = Long.reverseBytes(in.readRawLittleEndian64());
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return new WatchedPut(revision, sentNanos);
    }
}

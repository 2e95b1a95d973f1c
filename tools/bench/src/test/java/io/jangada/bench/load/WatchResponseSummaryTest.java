package io.jangada.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.api.mvccpb.KeyValue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;

final class WatchResponseSummaryTest {
    private static Event event(long revision) {
        ByteBuffer sentNanos = ByteBuffer.allocate(Long.BYTES).putLong(-revision).flip();
        return Event.newBuilder()
                .setKv(
                        KeyValue.newBuilder()
                                .setKey(ByteString.copyFromUtf8("a"))
                                .setCreateRevision(1)
                                .setModRevision(revision)
                                .setVersion(2)
                                .setValue(ByteString.copyFrom(sentNanos))
                                .setLease(3))
                .build();
    }

    private static WatchResponseSummary summary(
            boolean created, int events, long first, long last) {
        return new WatchResponseSummary(
                300,
                created,
                !created,
                events,
                new WatchResponseSummary.WatchedPut(first, -first),
                new WatchResponseSummary.WatchedPut(last, -last));
    }

    @Test
    void countsEventsAndDecodesOnlyFirstAndLast() throws IOException {
        WatchResponse.Builder response =
                WatchResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(9))
                        .setWatchId(300)
                        .setCreated(true);
        assertThat(WatchResponseSummary.read(response.build().toByteArray()))
                .isEqualTo(summary(true, 0, 0, 0));
        response.setCreated(false).setCanceled(true).addEvents(event(7));
        assertThat(WatchResponseSummary.read(response.build().toByteArray()))
                .isEqualTo(summary(false, 1, 7, 7));
        response.addEvents(event(8)).addEvents(event(9));
        assertThat(WatchResponseSummary.read(response.build().toByteArray()))
                .isEqualTo(summary(false, 3, 7, 9));
    }
}

package io.jangada.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.WatchCancelRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest.FilterType;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchProgressRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The Watch service as a gRPC client sees it. */
final class WatchServiceTest {
    @TempDir Path directory;
    private TestMember member;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void start() throws Exception {
        member = TestMember.start(directory, "--watch-progress-notify-interval=100ms");
        kv = KVGrpc.newBlockingStub(member.channel());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private long put(String key, String value) {
        return kv.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build())
                .getHeader()
                .getRevision();
    }

    /** etcd's Go client reads no response while flow control blocks its own request. */
    @Test
    void takesProgressRequestsWhileTheClientIsNotReading() throws Exception {
        Stream stream = new Stream(true);
        var create = WatchCreateRequest.newBuilder().setKey(bytes("large"));
        stream.out.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
        assertThat(stream.next().getCreated()).isTrue();
        for (int i = 0; i < 4; i++) {
            put("large", "x".repeat(1 << 20));
        }
        var padding =
                UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes("x".repeat(4000)));
        WatchRequest progress =
                WatchRequest.newBuilder()
                        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                        .setUnknownFields(
                                UnknownFieldSet.newBuilder().addField(99, padding.build()).build())
                        .build();
        for (int i = 0; i < 2500; i++) {
            stream.out.onNext(progress);
        }

        ClientCallStreamObserver<WatchRequest> call = Objects.requireNonNull(stream.call);
        Await.until(call::isReady);

        assertThat(stream.ends).isEmpty();
        call.request(1);
        assertThat(stream.next().getEventsList()).isNotEmpty();
    }

    /** One watch stream, with all its responses. */
    private final class Stream implements ClientResponseObserver<WatchRequest, WatchResponse> {
        private final LinkedBlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        private final LinkedBlockingQueue<Throwable> ends = new LinkedBlockingQueue<>();
        private final boolean manualFlowControl;
        private @Nullable ClientCallStreamObserver<WatchRequest> call;
        final StreamObserver<WatchRequest> out;

        /**
         * With manual flow control, the stream receives only as many responses as the test
         * requests.
         */
        Stream(boolean manualFlowControl) {
            this.manualFlowControl = manualFlowControl;
            out = WatchGrpc.newStub(member.channel()).watch(this);
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
            call = stream;
            if (manualFlowControl) {
                stream.disableAutoRequestWithInitial(1);
            }
        }

        @Override
        public void onNext(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable end) {
            ends.add(end);
        }

        @Override
        public void onCompleted() {}

        WatchResponse next() throws InterruptedException {
            WatchResponse response = responses.poll(20, TimeUnit.SECONDS);
            assertThat(response).as("a response; the stream ended with " + ends).isNotNull();
            return response;
        }

        WatchResponse create(WatchCreateRequest.Builder request) throws InterruptedException {
            out.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
            WatchResponse created = next();
            assertThat(created.getCreated()).isTrue();
            return created;
        }

        void cancel(long id) {
            out.onNext(
                    WatchRequest.newBuilder()
                            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                            .build());
        }

        void requestProgress() {
            out.onNext(
                    WatchRequest.newBuilder()
                            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                            .build());
        }
    }

    private static WatchCreateRequest.Builder key(String key) {
        return WatchCreateRequest.newBuilder().setKey(bytes(key));
    }

    private static List<String> texts(WatchResponse response) {
        List<String> texts = new ArrayList<>();
        for (Event event : response.getEventsList()) {
            texts.add(
                    event.getType()
                            + " "
                            + event.getKv().getKey().toStringUtf8()
                            + "="
                            + event.getKv().getValue().toStringUtf8()
                            + " "
                            + event.getPrevKv().getValue().toStringUtf8());
        }
        return texts;
    }

    @Test
    void deliversHistoryThenLiveEvents() throws Exception {
        long first = put("a", "1");
        put("b", "1");
        Stream stream = new Stream(false);
        assertThat(stream.create(key("a").setStartRevision(first).setPrevKv(true)).getWatchId())
                .isZero();
        assertThat(texts(stream.next())).containsExactly("PUT a=1 ");
        // Half-close: the client sends no more requests but keeps receiving.
        stream.out.onCompleted();
        long second = put("a", "2");
        WatchResponse live = stream.next();
        assertThat(texts(live)).containsExactly("PUT a=2 1");
        assertThat(live.getHeader().getRevision()).isEqualTo(second);
        var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("a")).build());
        assertThat(texts(stream.next())).containsExactly("DELETE a= 2");
    }

    @Test
    void multiplexesWatchersWithTheirFilters() throws Exception {
        Stream stream = new Stream(false);
        WatchResponse created =
                stream.create(
                        key("a").setRangeEnd(bytes("b"))
                                .addFilters(FilterType.NOPUT)
                                .setWatchId(7));
        assertThat(created.getWatchId()).isEqualTo(7);
        assertThat(stream.create(key("a").addFilters(FilterType.NODELETE)).getWatchId()).isZero();
        put("a", "1");
        assertThat(stream.next().getWatchId()).isZero();
        var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("a")).build());
        assertThat(stream.next().getWatchId()).isEqualTo(7);
        stream.cancel(7);
        WatchResponse canceled = stream.next();
        assertThat(canceled.getCanceled()).isTrue();
        assertThat(canceled.getWatchId()).isEqualTo(7);
        put("a", "2");
        assertThat(texts(stream.next())).containsExactly("PUT a=2 ");
        assertThat(stream.responses).isEmpty();
    }

    @Test
    void sendsNoEventAfterTheCancelResponse() throws Exception {
        Stream stream = new Stream(false);
        for (int round = 0; round < 5; round++) {
            cancelWhileEventsAreSent(stream, 1000);
        }
        stream.create(key("a"));
        assertThat(stream.responses).isEmpty();
    }

    private void cancelWhileEventsAreSent(Stream stream, int watchers) throws Exception {
        for (long id = 1; id <= watchers; id++) {
            stream.out.onNext(
                    WatchRequest.newBuilder().setCreateRequest(key("a").setWatchId(id)).build());
        }
        for (int created = 0; created < watchers; created++) {
            assertThat(stream.next().getCreated()).isTrue();
        }
        AtomicBoolean over = new AtomicBoolean();
        Thread changes =
                Thread.startVirtualThread(() -> {
                    while (!over.get()) {
                        put("a", "1");
                    }
                });
        // Cancel all at once while events flow, so that the member sends events while it reads the
        // cancellations.
        Set<Long> canceled = new HashSet<>();
        assertThat(stream.next().getEventsCount()).isPositive();
        for (long id = 1; id <= watchers; id++) {
            stream.cancel(id);
        }
        while (canceled.size() < watchers) {
            WatchResponse response = stream.next();
            assertThat(canceled).doesNotContain(response.getWatchId());
            if (response.getCanceled()) {
                canceled.add(response.getWatchId());
            }
        }
        over.set(true);
        changes.join();
    }

    @Test
    void rejectsInvalidWatchesWithEtcdErrors() throws Exception {
        Stream stream = new Stream(false);
        stream.create(key("a").setWatchId(3));
        assertRefused(
                stream.create(key("a").setWatchId(3)),
                "mvcc: duplicate watch ID provided on the WatchStream");
        assertRefused(
                stream.create(key("b").setRangeEnd(bytes("a"))), "mvcc: watcher range is empty");
        assertRefused(
                stream.create(key("b").setStartRevision(-1)),
                "etcdserver: mvcc: required revision has been compacted");
    }

    private static void assertRefused(WatchResponse response, String reason) {
        assertThat(response.getCanceled()).isTrue();
        assertThat(response.getWatchId()).isEqualTo(-1);
        assertThat(response.getCancelReason()).isEqualTo(reason);
    }

    @Test
    void watchAtCompactedRevisionGetsTheCompactRevision() throws Exception {
        put("a", "1");
        put("a", "2");
        long last = put("a", "3");
        var _ = kv.compact(CompactionRequest.newBuilder().setRevision(last).build());
        Stream stream = new Stream(false);
        stream.create(key("a").setStartRevision(last - 1));
        WatchResponse gone = stream.next();
        assertThat(gone.getCanceled()).isTrue();
        assertThat(gone.getCompactRevision()).isEqualTo(last);
        assertThat(gone.getHeader().getRevision()).isZero();
        assertThat(gone.getCancelReason()).isEmpty();
    }

    @Test
    void cancellingACompactedWatcherGetsOneResponse() throws Exception {
        put("a", "1");
        long last = put("a", "2");
        var _ = kv.compact(CompactionRequest.newBuilder().setRevision(last).build());
        Stream stream = new Stream(false);
        long id = stream.create(key("a").setStartRevision(last - 1)).getWatchId();
        assertThat(stream.next().getCompactRevision()).isEqualTo(last);

        stream.cancel(id);
        WatchResponse cancelled = stream.next();
        assertThat(cancelled.getCanceled()).isTrue();
        assertThat(cancelled.getWatchId()).isEqualTo(id);
        assertThat(cancelled.getCompactRevision()).isZero();
        stream.cancel(id);
        assertThat(stream.create(key("a")).getCanceled()).isFalse();
    }

    @Test
    void sendsProgressOnRequestAndPeriodically() throws Exception {
        Stream stream = new Stream(false);
        stream.create(key("a"));
        put("a", "0");
        assertThat(texts(stream.next())).hasSize(1);
        // The watcher has caught up now, and progress covers only watchers that have.
        long revision = put("b", "1");
        stream.requestProgress();
        WatchResponse all = stream.next();
        assertThat(all.getWatchId()).isEqualTo(-1);
        assertThat(all.getHeader().getRevision()).isEqualTo(revision);
        long id = stream.create(key("a").setProgressNotify(true)).getWatchId();
        WatchResponse quiet = stream.next();
        assertThat(quiet.getWatchId()).isEqualTo(id);
        assertThat(quiet.getEventsCount()).isZero();
        assertThat(quiet.getHeader().getRevision()).isEqualTo(revision);
    }

    /**
     * A client applies a progress revision to all its watchers, and would miss the events still to
     * come.
     */
    @Test
    void progressNeverOvertakesTheHistoryOfANewWatcher() throws Exception {
        long first = put("b", "0");
        for (int i = 1; i < 100; i++) {
            put("b", "" + i);
        }
        Stream stream = new Stream(false);
        stream.create(key("a"));
        for (int round = 0; round < 50; round++) {
            stream.requestProgress();
            stream.out.onNext(
                    WatchRequest.newBuilder()
                            .setCreateRequest(key("b").setStartRevision(first).setWatchId(7))
                            .build());
            boolean created = false;
            for (int received = 0; received < 100; ) {
                WatchResponse next = stream.next();
                assertThat(created && next.getWatchId() == -1).as("round %s", round).isFalse();
                created |= next.getCreated();
                received += next.getEventsCount();
            }
            stream.cancel(7);
            WatchResponse last;
            do {
                last = stream.next(); // Another progress response may come first.
            } while (!last.getCanceled());
        }
    }

    /** Twenty events of this size would fill a message if they had no framing. */
    @Test
    void fragmentsALargeRevisionOnRequest() throws Exception {
        int messageBytesMax = 2 << 20;
        String value = "v".repeat(messageBytesMax / 20 - 30);
        for (int i = 10; i < 60; i++) {
            put("k" + i, value);
        }
        Stream fragmented = new Stream(false);
        fragmented.create(key("k").setRangeEnd(bytes("l")).setPrevKv(true).setFragment(true));
        Stream whole = new Stream(false);
        whole.create(key("k").setRangeEnd(bytes("l")).setPrevKv(true));
        var _ =
                kv.deleteRange(
                        DeleteRangeRequest.newBuilder()
                                .setKey(bytes("k"))
                                .setRangeEnd(bytes("l"))
                                .build());
        WatchResponse all = whole.next();
        assertThat(all.getEventsCount()).isEqualTo(50);
        assertThat(all.getFragment()).isFalse();
        List<WatchResponse> parts = new ArrayList<>();
        do {
            parts.add(fragmented.next());
        } while (parts.getLast().getFragment());
        assertThat(parts)
                .extracting(WatchResponse::getSerializedSize)
                .hasSize(3)
                .allMatch(size -> size < messageBytesMax);
        assertThat(parts).extracting(WatchResponse::getHeader).containsOnly(all.getHeader());
        List<Event> events = parts.stream().flatMap(part -> part.getEventsList().stream()).toList();
        assertThat(events.equals(all.getEventsList())).as("all of them, in order").isTrue();
    }

    @Test
    void slowClientGetsAllEventsAndDelaysNoOther() throws Exception {
        int puts = 200;
        String value = "v".repeat(50_000);
        Stream slow = new Stream(true);
        slow.create(key("a"));
        Stream quick = new Stream(false);
        quick.create(key("a"));
        for (int i = 0; i < puts; i++) {
            put("a", i + value);
        }
        assertThat(revisions(quick, puts)).hasSize(puts);
        // Of the 10 MB, only 1 MB and one more event are buffered for the slow client.
        assertThat(MetricsScrape.of(member).value("etcd_debugging_mvcc_pending_events_total"))
                .isBetween(1.0, 25.0);
        requireNonNull(slow.call).request(10 * puts);
        assertThat(revisions(slow, puts)).hasSize(puts).isSorted().doesNotHaveDuplicates();
    }

    private static List<Long> revisions(Stream of, int count) throws InterruptedException {
        List<Long> revisions = new ArrayList<>();
        while (revisions.size() < count) {
            of.next()
                    .getEventsList()
                    .forEach(event -> revisions.add(event.getKv().getModRevision()));
        }
        return revisions;
    }

    @Test
    void stoppingMemberEndsWatchesWithUnavailable() throws Exception {
        Stream stream = new Stream(false);
        stream.create(key("a"));
        member.stop();
        Throwable end = stream.ends.poll(20, TimeUnit.SECONDS);
        assertThat(end).isNotNull();
        assertThat(Status.fromThrowable(end).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }
}

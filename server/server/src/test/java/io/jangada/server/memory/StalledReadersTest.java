package io.jangada.server.memory;

import static io.jangada.testing.server.SessionCalls.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.support.GuardedEngine;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.RawHttp2Client;
import io.jangada.server.support.TestMember;
import io.jangada.testing.server.SessionCalls;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2StreamFrame;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A member that derives its limits from a heap of 8 MiB has 2 MiB for large responses. */
@Tag("long")
final class StalledReadersTest {
    private static final String MEMORY = "jangada_response_memory_bytes";
    private static final int LARGE_KEYS = 160;

    /** More than the 65,536 that this member can sort at once. */
    private static final int SMALL_KEYS = 70_000;

    private static final RangeRequest LARGE = prefix("large/", "large0");
    private static final RangeRequest SMALL = prefix("small/", "small0");
    private static final RangeRequest DESCENDING =
            SMALL.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).build();

    private static final MemoryBudget BUDGET =
            MemoryBudget.of(MemoryBudget.DEFAULT_BYTES, 0, 8 << 20, MemoryBudget.HeapSource.BUDGET);

    @TempDir private static Path directory;
    private static TestMember member;
    private static GuardedEngine engine;
    private static KVGrpc.KVBlockingStub kv;

    @BeforeAll
    static void start() throws Exception {

        member = TestMember.start(BUDGET, directory, "--max-txn-ops=1000");
        engine = new GuardedEngine(member);
        kv = KVGrpc.newBlockingStub(member.channel());
        for (int i = 0; i < LARGE_KEYS; i++) {
            kv.put(SessionCalls.put("large/" + i, "v".repeat(100_000)));
        }
        for (int i = 0; i < SMALL_KEYS; ) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int put = 0; put < 1000; put++, i++) {
                txn.addSuccess(
                        RequestOp.newBuilder()
                                .setRequestPut(
                                        PutRequest.newBuilder()
                                                .setKey(text("small/" + (100_000 + i)))));
            }
            kv.txn(txn.build());
        }
    }

    @AfterAll
    static void stop() {

        member.close();
    }

    @AfterEach
    void leavesNothingBehind() throws Exception {
        engine.close();
        engine.awaitNoPins();
        MetricsScrape.await(member, MEMORY, 0);
    }

    private static RangeRequest prefix(String from, String to) {
        return RangeRequest.newBuilder().setKey(text(from)).setRangeEnd(text(to)).build();
    }

    private static List<Http2StreamFrame> frames(RangeRequest request) {
        Http2Headers headers =
                new DefaultHttp2Headers()
                        .method("POST")
                        .scheme("http")
                        .authority("127.0.0.1")
                        .path("/etcdserverpb.KV/Range")
                        .add("content-type", "application/grpc");
        byte[] message = request.toByteArray();
        byte[] framed =
                ByteBuffer.allocate(5 + message.length)
                        .put((byte) 0)
                        .putInt(message.length)
                        .put(message)
                        .array();
        return List.of(new DefaultHttp2HeadersFrame(headers), RawHttp2Client.data(framed, true, 0));
    }

    private static double reserved() throws Exception {
        MetricsScrape scrape = MetricsScrape.of(member);
        assertThat(scrape.value("jangada_response_memory_max_bytes")).isPositive();
        return scrape.value(MEMORY);
    }

    @Test
    void stalledClientsLoseTheirMemoryToAClientThatReads() throws Exception {
        try (RawHttp2Client connection = new RawHttp2Client(member.address());
                Socket json =
                        new Socket(member.address().getAddress(), member.address().getPort())) {
            connection.pauseNewStreams();
            CompletableFuture<RawHttp2Client.Response> first = connection.send(frames(LARGE));
            MetricsScrape.await(member, MEMORY, bytes -> bytes > 350_000);
            CompletableFuture<RawHttp2Client.Response> second = connection.send(frames(LARGE));
            String body = "{\"key\":\"bGFyZ2Uv\",\"range_end\":\"bGFyZ2Uw\"}";
            json.getOutputStream()
                    .write(
                            "POST /v3/kv/range HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n%s"
                                    .formatted(body.length(), body)
                                    .getBytes(StandardCharsets.UTF_8));
            MetricsScrape.await(member, MEMORY, bytes -> bytes > 1_100_000);

            // Small responses and writes go on. One that needs all the memory waits, and gets it.
            kv.put(SessionCalls.put("get", "v"));
            assertThat(kv.range(RangeRequest.newBuilder().setKey(text("get")).build()).getCount())
                    .isOne();
            kv.put(SessionCalls.put("huge", "v".repeat(1_560_000)));
            assertThat(kv.range(prefix("huge", "")).getKvsCount()).isOne();
            MetricsScrape.await(member, MEMORY, 0);
            engine.awaitNoPins();

            connection.resumeStreams();
            assertThat(first.join().headers().contains("grpc-status")).isFalse();
            assertThat(second.join().headers().contains("grpc-status")).isFalse();
            assertThat(
                            connection
                                    .call(frames(SMALL.toBuilder().setLimit(1).build()))
                                    .headers()
                                    .get("grpc-status"))
                    .as("a later call on the same connection")
                    .hasToString("0");
        }
    }

    @Test
    void rangeInKeyOrderNeedsNoMemoryForEachKey() throws Exception {
        long revision =
                kv.put(SessionCalls.put("small/100000", "changed")).getHeader().getRevision();
        RangeResponse past =
                kv.range(
                        SMALL.toBuilder()
                                .setRevision(revision - 1)
                                .setLimit(SMALL_KEYS - 1)
                                .build());
        try (RawHttp2Client connection = new RawHttp2Client(member.address())) {
            connection.pauseNewStreams();
            for (int i = 0; i < 3; i++) {
                var _ = connection.send(frames(LARGE));
            }
            MetricsScrape.await(member, MEMORY, bytes -> bytes > 1_100_000);

            RangeResponse inPages =
                    kv.range(
                            SMALL.toBuilder()
                                    .setRevision(revision - 1)
                                    .setLimit(SMALL_KEYS - 1)
                                    .build());
            assertThat(inPages.equals(past)).isTrue();
            assertThat(inPages.getKvsCount()).isEqualTo(SMALL_KEYS - 1);
            assertThat(inPages.getMore()).isTrue();
            assertThat(reserved())
                    .as("the stalled calls, which were not in the way")
                    .isGreaterThan(1_100_000);
        }
    }

    /** An index of either response would take more than the member's memory for responses. */
    @Test
    void transactionsNeedNoMemoryForEachKey() {
        RequestOp.Builder filtered =
                RequestOp.newBuilder().setRequestRange(SMALL.toBuilder().setMinModRevision(2));
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(filtered).addSuccess(filtered);
        assertThat(kv.txn(txn.build()).getResponsesList())
                .extracting(response -> response.getResponseRange().getKvsCount())
                .containsExactly(SMALL_KEYS, SMALL_KEYS);

        txn.setSuccess(1, RequestOp.newBuilder().setRequestPut(SessionCalls.put("written", "v")));
        assertThat(kv.txn(txn.build()).getResponses(0).getResponseRange().getKvsCount())
                .isEqualTo(SMALL_KEYS);
    }

    @Test
    void rangeThatCannotBeSortedAtOnceIsSortedInPasses() {
        List<KeyValue> ascending = kv.range(SMALL).getKvsList();
        assertThat(ascending.size()).isEqualTo(SMALL_KEYS);
        assertThat(kv.range(DESCENDING).getKvsList().equals(ascending.reversed())).isTrue();
    }

    @Test
    void resultThatCanNeverFitNamesTheSetting() {
        RequestOp sorted = RequestOp.newBuilder().setRequestRange(DESCENDING).build();
        TxnRequest read =
                TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(15, sorted)).build();
        assertThatThrownBy(() -> kv.txn(read))
                .hasMessageContainingAll(
                        "RESOURCE_EXHAUSTED", "sorted keys", "--memory-budget-bytes");

        TxnRequest write =
                TxnRequest.newBuilder()
                        .addSuccess(
                                RequestOp.newBuilder()
                                        .setRequestRange(
                                                DESCENDING.toBuilder().setLimit(SMALL_KEYS - 1)))
                        .addSuccess(
                                RequestOp.newBuilder().setRequestPut(SessionCalls.put("once", "v")))
                        .build();
        assertThatThrownBy(() -> kv.txn(write))
                .hasMessageContainingAll(
                        "RESOURCE_EXHAUSTED: the write was applied", "--memory-budget-bytes");
        assertThat(SessionCalls.version(member.channel(), "once")).isOne();
    }
}

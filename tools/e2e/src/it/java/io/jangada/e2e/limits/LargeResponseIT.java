package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member with a heap of 64 MiB sends responses of 80 and 240 MiB. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LargeResponseIT {
    private static final int KEYS = 160;
    private static final int VALUE_BYTES = 512 << 10;
    private static final ByteString FROM = ByteString.copyFromUtf8("large/");
    private static final ByteString TO = ByteString.copyFromUtf8("large0");
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).build();

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.single().withHeap("64m");

    private static ManagedChannel channel;

    @BeforeAll
    static void fill() {
        channel =
                NettyChannelBuilder.forTarget(CLUSTER.endpoint(0))
                        .usePlaintext()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
        Await.sparingly(
                "the store is on disk",
                () -> MetricsScraper.read(CLUSTER.endpoint(0), "jangada_store_on_disk") == 1);
        for (int i = 0; i < KEYS; i++) {
            CLUSTER.patientClient(0).put(key(i), value(i));
        }
    }

    @AfterAll
    static void disconnect() {
        channel.shutdownNow();
    }

    @AfterEach
    void memberIsAlive() {
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
    }

    private static ByteString key(int index) {
        return ByteString.copyFromUtf8("large/%03d".formatted(index));
    }

    private static ByteString value(int index) {
        byte[] value = new byte[VALUE_BYTES];
        Arrays.fill(value, (byte) index);
        return ByteString.copyFrom(value);
    }

    private static KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.MINUTES);
    }

    private static void assertHasEveryPair(List<KeyValue> pairs) {
        assertThat(pairs.size()).isEqualTo(KEYS);
        for (int i = 0; i < KEYS; i++) {
            assertThat(pairs.get(i).getKey()).isEqualTo(key(i));
            assertThat(pairs.get(i).getValue().equals(value(i))).isTrue();
        }
    }

    @Test
    void sortedRange() {
        RangeRequest newestFirst =
                ALL.toBuilder()
                        .setSortTarget(RangeRequest.SortTarget.MOD)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .build();
        assertHasEveryPair(kv().range(newestFirst).getKvsList().reversed());
    }

    @Test
    void writingTransaction() {
        TxnRequest txn =
                TxnRequest.newBuilder()
                        .addSuccess(
                                RequestOp.newBuilder()
                                        .setRequestPut(PutRequest.newBuilder().setKey(TO)))
                        .addAllSuccess(
                                Collections.nCopies(
                                        3, RequestOp.newBuilder().setRequestRange(ALL).build()))
                        .build();
        MethodDescriptor<TxnRequest, List<Integer>> method =
                KVGrpc.getTxnMethod().toBuilder(
                                KVGrpc.getTxnMethod().getRequestMarshaller(), new FieldSizes())
                        .build();
        List<Integer> sizes =
                ClientCalls.blockingUnaryCall(
                        channel,
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES),
                        txn);
        assertThat(sizes).filteredOn(size -> size > KEYS * VALUE_BYTES).hasSize(3);
    }

    @Test
    void json() throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + CLUSTER.endpoint(0) + "/v3/kv/range"))
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "{\"key\":\"bGFyZ2Uv\",\"range_end\":\"bGFyZ2Uw\"}"))
                        .build();
        try (HttpClient http =
                        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
                InputStream body =
                        http.send(request, HttpResponse.BodyHandlers.ofInputStream()).body()) {
            assertThat(body.transferTo(OutputStream.nullOutputStream()))
                    .isGreaterThan((long) KEYS * VALUE_BYTES / 3 * 4);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void deleteWithPreviousPairs() {
        DeleteRangeRequest delete =
                DeleteRangeRequest.newBuilder()
                        .setKey(FROM)
                        .setRangeEnd(TO)
                        .setPrevKv(true)
                        .build();
        assertHasEveryPair(kv().deleteRange(delete).getPrevKvsList());
    }

    /** Parses a message into the sizes of its fields, so that the test needs no large heap. */
    private static final class FieldSizes implements MethodDescriptor.Marshaller<List<Integer>> {
        @Override
        public InputStream stream(List<Integer> sizes) {
            throw new UnsupportedOperationException("only responses are parsed");
        }

        @Override
        public List<Integer> parse(InputStream stream) {
            CodedInputStream in = CodedInputStream.newInstance(stream);
            List<Integer> sizes = new ArrayList<>();
            try {
                for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                    int start = in.getTotalBytesRead();
                    in.skipField(tag);
                    sizes.add(in.getTotalBytesRead() - start);
                }
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
            return sizes;
        }
    }
}

package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.server.support.TestMember;
import io.jangada.testing.server.SessionCalls;
import io.jangada.testing.server.SessionCalls.Rejection;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;

/** Valid requests with very large responses or very deep nesting. */
final class CostlyRequestsTest {
    /** Read 127 times, these values exceed the limit on any heap. */
    private static final int LARGE_VALUES = 17;

    private static final RequestOp READ_LARGE =
            RequestOp.newBuilder()
                    .setRequestRange(
                            RangeRequest.newBuilder()
                                    .setKey(bytes("large/"))
                                    .setRangeEnd(bytes("large0")))
                    .build();

    @TempDir private static Path directory;
    private static TestMember member;
    private static KVGrpc.KVBlockingStub kv;

    @BeforeAll
    static void start() throws Exception {
        member = TestMember.start(directory);
        kv = KVGrpc.newBlockingStub(member.channel());
        ByteString value = ByteString.copyFrom(new byte[1 << 20]);
        for (int i = 0; i < LARGE_VALUES; i++) {
            kv.put(PutRequest.newBuilder().setKey(bytes("large/" + i)).setValue(value).build());
        }
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static RequestOp put(String key) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)))
                .build();
    }

    private static long version(String key) {
        return kv.range(RangeRequest.newBuilder().setKey(bytes(key)).build())
                .getKvs(0)
                .getVersion();
    }

    private static TxnRequest.Builder readingLargeValues(int times) {
        return TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(times, READ_LARGE));
    }

    @Test
    void writeWithOversizedResponseIsAppliedAndReportsIt() {
        TxnRequest txn = readingLargeValues(127).addSuccess(put("applied")).build();
        assertThatThrownBy(() -> kv.txn(txn))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: the write was applied at revision")
                .hasMessageEndingWith("do not retry it");
        assertThat(version("applied")).isEqualTo(1);
    }

    @Test
    void javaClientReportsUnknownOutcomeAndDoesNotRetrySuchAWrite() {
        Operation[] operations = new Operation[128];
        Arrays.fill(operations, Operation.Get.of(Range.prefix("large/")));
        operations[0] = Operation.Put.of(bytes("once"), bytes("v"));
        try (Client client = member.client().build()) {
            assertThatThrownBy(() -> client.txn(Operation.Txn.when().then(operations)))
                    .isInstanceOf(CallException.OutcomeUnknown.class)
                    .hasMessageContaining("the write was applied");
        }
        assertThat(version("once")).isEqualTo(1);
    }

    @Test
    void writeInASessionReportsTheBranchOfAnOversizedResponse() {
        member.awaitLatestClusterVersion();
        TxnRequest txn =
                TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder().setKey(bytes("absent")).setVersion(1))
                        .addAllFailure(Collections.nCopies(127, READ_LARGE))
                        .addFailure(put("in session"))
                        .build();
        Channel request =
                SessionCalls.attempt(member.channel(), SessionCalls.open(member.channel(), 0), 1);
        Rejection first = Rejection.of(() -> SessionCalls.kv(request).txn(txn));
        long revision =
                kv.range(RangeRequest.newBuilder().setKey(bytes("in session")).build())
                        .getKvs(0)
                        .getModRevision();
        assertThat(first).isEqualTo(Rejection.unavailableAfterFailureBranch(revision));
        assertThat(Rejection.of(() -> SessionCalls.kv(request).txn(txn))).isEqualTo(first);
        assertThat(version("in session")).isEqualTo(1);
    }

    @Test
    void rejectsOversizedRead() {
        assertThatThrownBy(() -> kv.txn(readingLargeValues(128).build()))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: etcdserver: the response exceeds");
    }

    @Test
    void returnsLargeResponseWithinTheLimit() {
        TxnResponse response = kv.txn(readingLargeValues(1).addSuccess(put("within")).build());
        assertThat(response.getResponses(0).getResponseRange().getKvsCount())
                .isEqualTo(LARGE_VALUES);
    }

    private static TxnResponse nested(int depth, String key) {
        TxnRequest txn = TxnRequest.newBuilder().addSuccess(put(key)).build();
        for (int level = 1; level < depth; level++) {
            txn =
                    TxnRequest.newBuilder()
                            .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                            .build();
        }
        MethodDescriptor<TxnRequest, TxnResponse> method =
                KVGrpc.getTxnMethod().toBuilder()
                        .setResponseMarshaller(
                                ProtoUtils.marshallerWithRecursionLimit(
                                        TxnResponse.getDefaultInstance(), 1000))
                        .build();
        return ClientCalls.blockingUnaryCall(member.channel(), method, CallOptions.DEFAULT, txn);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 51, 128})
    void transactionsNestUpTo128Deep(int depth) {
        TxnResponse response = nested(depth, "depth" + depth);
        for (int level = 1; level < depth; level++) {
            response = response.getResponses(0).getResponseTxn();
        }
        assertThat(response.getResponses(0).hasResponsePut()).isTrue();
        assertThat(version("depth" + depth)).isEqualTo(1);
    }

    private static String postNested(int depth) throws Exception {
        String json =
                "{\"success\":[{\"request_txn\":".repeat(depth - 1)
                        + "{\"success\":[{\"request_put\":{\"key\":\"anNvbg==\"}}]}"
                        + "}]}".repeat(depth - 1);
        URI uri = URI.create("http://127.0.0.1:" + member.address().getPort() + "/v3/kv/txn");
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(
                            HttpRequest.newBuilder(uri)
                                    .POST(HttpRequest.BodyPublishers.ofString(json))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    @Test
    void gatewayHasTheSameNestingLimit() throws Exception {
        assertThat(postNested(128)).contains("response_put");
        assertThat(postNested(129)).contains("too many operations in txn request");
        assertThat(version("json")).isEqualTo(1);
    }

    @Test
    void javaClientReadsTheDeepestResponse() {
        Operation.Txn txn = Operation.Txn.when().then(Operation.Put.of("client", "v"));
        for (int level = 1; level < 128; level++) {
            txn = Operation.Txn.when().then(txn);
        }
        try (Client client = member.client().build()) {
            assertThat(client.txn(txn).succeeded()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {129, 300})
    void deeperTransactionsAreRefusedAsInEtcd(int depth) {
        TestMember.assertRejected(
                () -> nested(depth, "too deep"),
                Status.Code.INVALID_ARGUMENT,
                "etcdserver: too many operations in txn request");
    }
}

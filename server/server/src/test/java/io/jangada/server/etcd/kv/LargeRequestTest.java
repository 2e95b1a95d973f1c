package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;

/** Requests that take more than one log entry, on a single member. */
@Tag("long")
final class LargeRequestTest {
    private static final String LIMIT = "--max-request-bytes=6000000";
    private static final String PATIENT = "--election-timeout=500";
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    @TempDir private Path folder;

    private static ByteString value(int bytes) {
        byte[] value = new byte[bytes];
        new Random(bytes).nextBytes(value);
        return ByteString.copyFrom(value);
    }

    private static void put(TestMember member, int bytes) {
        var _ =
                KVGrpc.newBlockingStub(member.channel())
                        .put(PutRequest.newBuilder().setKey(KEY).setValue(value(bytes)).build());
    }

    private static String putJson(TestMember member, int bytes) throws Exception {
        String value = Base64.getEncoder().encodeToString(value(bytes).toByteArray());
        URI uri = URI.create("http://127.0.0.1:" + member.address().getPort() + "/v3/kv/put");
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "{\"key\":\"aw==\",\"value\":\"" + value + "\"}"))
                        .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    private static void assertStored(TestMember member, int bytes) {
        ByteString stored =
                KVGrpc.newBlockingStub(member.channel())
                        .range(RangeRequest.newBuilder().setKey(KEY).build())
                        .getKvs(0)
                        .getValue();
        assertThat(stored.equals(value(bytes))).as("the value of %d bytes", bytes).isTrue();
    }

    @Test
    void honoursTheFlagInGrpcAndJson() throws Exception {
        try (TestMember member = TestMember.start(folder, LIMIT, PATIENT)) {
            put(member, 5_999_900);
            assertStored(member, 5_999_900);
            assertThat(putJson(member, 5_999_901)).contains("\"revision\":\"3\"");
            TestMember.assertRejected(
                    () -> put(member, 6_000_000),
                    Status.Code.INVALID_ARGUMENT,
                    "etcdserver: request is too large");
        }
        try (TestMember member = TestMember.start(folder)) {
            assertStored(member, 5_999_901);
        }
    }
}

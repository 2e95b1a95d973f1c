package io.jangada.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;

import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Fuzz;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Fuzzes the JSON gateway: every request gets a result or an error that describes the problem. */
@Isolated("the test counts the allocations of the whole JVM")
final class GatewayFuzzTest {
    private static final int SHOWN_MAX = 2000;

    private static final List<String> TOKENS =
            List.of(
                    "{",
                    "}",
                    "[",
                    "]",
                    ":",
                    ",",
                    "\"",
                    "\\",
                    "\\u0000",
                    "\\ud800",
                    "null",
                    "true",
                    "-0",
                    "1e999999999",
                    "1e-999999999",
                    "99999999999999999999",
                    "0.5",
                    "NaN",
                    "=",
                    "\"key\":",
                    "{\"success\":[{\"request_txn\":",
                    "/*",
                    "'",
                    "\uFEFF",
                    "\n",
                    "\0",
                    "\"@type\":",
                    "[[[[[[[[",
                    "{}",
                    "\u00ff");

    /** One request of each kind; the others are parsed in the same way. */
    private static final Map<String, Descriptor> REQUESTS =
            new TreeMap<>(
                    Map.of(
                            "/v3/kv/range", RangeRequest.getDescriptor(),
                            "/v3/kv/put", PutRequest.getDescriptor(),
                            "/v3/kv/deleterange", DeleteRangeRequest.getDescriptor(),
                            "/v3/kv/txn", TxnRequest.getDescriptor(),
                            "/v3/lease/grant", LeaseGrantRequest.getDescriptor(),
                            "/v3/lease/keepalive", LeaseKeepAliveRequest.getDescriptor(),
                            "/v3/cluster/member/remove", MemberRemoveRequest.getDescriptor(),
                            "/v3/maintenance/alarm", AlarmRequest.getDescriptor(),
                            "/v3/auth/user/add", AuthUserAddRequest.getDescriptor()));

    private static final List<String> PATHS = List.copyOf(REQUESTS.keySet());

    @TempDir static Path directory;
    private static TestMember member;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final FuzzCallTracker tracker = new FuzzCallTracker();

    @BeforeAll
    static void start() throws Exception {
        member = TestMember.start(directory, "--bcrypt-cost=4");
    }

    @AfterAll
    static void stop() {
        HTTP.shutdownNow();
        member.close();
    }

    /** Sends the inputs that once caused a failure to every path. */
    @Test
    void respondsToEveryInputOfTheCorpus() throws Exception {
        for (byte[] text : InputMutator.corpus("/hostile/requests.txt")) {
            for (String path : PATHS) {
                post(path, text);
            }
        }
        tracker.awaitAndVerify();
    }

    @Test
    @Tag("fuzz")
    void respondsToEveryMutatedRequest() throws Exception {
        Fuzz fuzz = new Fuzz();
        Random random = fuzz.random();
        RandomMessageGenerator messages = new RandomMessageGenerator(random);
        InputMutator mutations = new InputMutator(random, TOKENS);
        List<byte[]> corpus = InputMutator.corpus("/hostile/requests.txt");
        while (fuzz.nextRound()) {
            String path = PATHS.get(random.nextInt(PATHS.size()));
            byte[] text = json(messages, Objects.requireNonNull(REQUESTS.get(path)));
            switch (random.nextInt(4)) {
                case 0 -> {}
                case 1 -> text = mutations.mutate(corpus);
                default -> text = mutations.mutate(List.of(text));
            }
            post(path, text);
        }
        tracker.awaitAndVerify();
        assertThat(member.body("/health?exclude=NOSPACE")).contains("\"true\"");
    }

    private static byte[] json(RandomMessageGenerator messages, Descriptor type)
            throws InvalidProtocolBufferException {
        return JsonFormat.printer().print(messages.generate(type)).getBytes(StandardCharsets.UTF_8);
    }

    private void post(String path, byte[] text) throws InterruptedException {
        tracker.callStarted(text.length);
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + member.address().getPort() + path))
                        .POST(HttpRequest.BodyPublishers.ofByteArray(text))
                        .build();
        CompletableFuture<Void> _ =
                HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                        .orTimeout(FuzzCallTracker.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .handle((response, failure) -> {
                            if (failure != null) {
                                tracker.recordFault(path + " " + shown(text) + ": " + failure);
                            } else if (isInternalError(response)) {
                                tracker.recordFault(
                                        path + " " + shown(text) + ": " + response.body());
                            }
                            tracker.callEnded();
                            return null;
                        });
    }

    private static boolean isInternalError(HttpResponse<String> response) {
        boolean isRegularError = response.body().contains("\"message\":\"bcrypt: ");
        return response.body().isEmpty() || (response.statusCode() == 500 && !isRegularError);
    }

    private static String shown(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.substring(0, Math.min(text.length(), SHOWN_MAX));
    }
}

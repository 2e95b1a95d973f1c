package io.jangada.server.etcd.activity;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.jangada.api.jangadapb.ActivityGrpc;
import io.jangada.api.jangadapb.TopRequest;
import io.jangada.cli.CommandRunner;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.Activity;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** {@code jangada top} and its call, on a real member. */
@Tag("long")
final class TopTest {
    @TempDir private Path directory;

    private record Output(int status, String text) {}

    @Test
    void printsPrefixesClientsAndEarlierWatchersAsText() throws Exception {
        String large = "big/1";
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4")) {
            member.enableAuth();
            try (Client root = member.client().user("root", "secret").build();
                    var _ = root.watch(Watch.of(Range.prefix("\033[2J/")))) {
                root.put(large, "v".repeat(400_000));
                String line = "top --user=root:secret --endpoints=" + endpoint(member);
                Runnable load =
                        () -> {
                            root.put("\033[2J/a/1", "v");
                            root.put("\033[2J/a/2", "v");
                            root.put("k".repeat(200), "v".repeat(1000));
                            var _ = root.get(Operation.Get.of(Range.key(large)));
                        };
                // The large put above precedes the sampling.
                Predicate<Activity.Entry> isCut =
                        each -> each.subject().key().size() == KeyPrefixes.KEY_BYTES_MAX;
                var _ =
                        awaitActivity(
                                root,
                                "http://" + endpoint(member),
                                load,
                                each -> each.prefixes().entries().stream().anyMatch(isCut));

                String text =
                        awaitOutput(
                                line,
                                load,
                                "  \"\\x1b[2J/a/\"\n",
                                "  user root at 127.0.0.1\n",
                                "\"\\x1b[2J/\" to \"\\x1b[2J0\" by user root at 127.0.0.1\n");
                assertThat(text).doesNotContain("\033");
                // The streamed response makes big/ the first by bytes.
                String json =
                        awaitOutput(
                                line + " --sort-by=bytes -w json",
                                load,
                                "\"entries\":[{\"key\":\"YmlnLw==\"");
                assertThat(json).startsWith("{\"members\":1,");
            }
        }
    }

    @Test
    void namesAClientByItsCertificate(@TempDir Path folder) throws Exception {
        TestCertificates certificates = new TestCertificates(folder).member("m").client("robot");
        List<String> flags =
                certificates.clientTlsFlags(
                        "m", "--trusted-ca-file=" + certificates.file("ca.crt"));
        try (TestMember member = TestMember.start(directory, flags.toArray(String[]::new));
                Client client = certificates.clientBuilder(member.address(), "robot").build()) {
            Activity activity =
                    awaitActivity(
                            client,
                            "https://" + endpoint(member),
                            () -> {},
                            each -> each.clients().count() > 0);

            assertThat(activity.clients().entries().getFirst().subject())
                    .extracting(Activity.Subject::certificate, Activity.Subject::address)
                    .containsExactly("robot", "127.0.0.1");
        }
    }

    @Test
    void refusesOtherUsersAndBadArguments() throws Exception {
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4");
                Client client = member.client().build()) {
            var stub = ActivityGrpc.newBlockingStub(member.channel());
            TestMember.assertRejected(
                    () -> stub.top(TopRequest.newBuilder().setDepth(4).build()),
                    Status.Code.INVALID_ARGUMENT,
                    "jangada: depth must be from 1 to 3, was 4");
            TestMember.assertRejected(
                    () -> stub.top(TopRequest.newBuilder().setLimit(-1).build()),
                    Status.Code.INVALID_ARGUMENT,
                    "jangada: limit must be from 1 to 100, was -1");
            client.users().add("u", "p");
            member.enableAuth();

            String line = "top --endpoints=" + endpoint(member);
            assertFails(line, "user name is empty; top needs a user with the role root");
            assertFails(line + " --user=u:p", "permission denied; top needs");
            assertFails(line + " --depth=0", "--depth must be from 1 to 3, was 0");
            assertFails(line + " --sort-by=size", "--sort-by must be requests or bytes");
            assertFails(line + " -w fields", "fields not supported");
        }
    }

    @Test
    void saysThatAnOlderServerLacksIt() throws Exception {
        Server older =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .build()
                        .start();
        try {
            assertFails("top --endpoints=127.0.0.1:" + older.getPort(), "the server lacks top");
        } finally {
            older.shutdownNow().awaitTermination();
        }
    }

    private static Activity awaitActivity(
            Client client, String endpoint, Runnable load, Predicate<Activity> isExpected) {
        AtomicReference<Activity> last = new AtomicReference<>();
        Await.sparingly(
                "a window with the load",
                () -> {
                    load.run();
                    last.set(client.async().activity(endpoint, Activity.Order.COUNT, 2, 10).join());
                    return isExpected.test(last.get());
                });
        return last.get();
    }

    private static String awaitOutput(String line, Runnable load, String... expected) {
        AtomicReference<Output> last = new AtomicReference<>();
        Await.until(
                "output with " + List.of(expected),
                () -> {
                    load.run();
                    last.set(run(line));
                    return Stream.of(expected).allMatch(last.get().text()::contains);
                });
        assertThat(last.get().status()).isZero();
        return last.get().text();
    }

    private static void assertFails(String line, String message) {
        Output output = run(line);
        assertThat(output.text()).contains(message).doesNotContain("PREFIX");
        assertThat(output.status()).isOne();
    }

    private static String endpoint(TestMember member) {
        return "127.0.0.1:" + member.address().getPort();
    }

    private static Output run(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status =
                CommandRunner.run(
                        List.of((line + " --once --command-timeout=1m").split(" ", -1)),
                        Map.of(),
                        new CommandConsole(InputStream.nullInputStream(), out, out));
        return new Output(status, out.toString(ISO_8859_1));
    }
}

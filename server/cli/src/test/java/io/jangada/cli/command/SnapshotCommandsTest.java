package io.jangada.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.SnapshotResponse;
import io.jangada.api.internal.ProgressLine;
import io.jangada.cli.CommandRunner;
import io.jangada.cli.RealEtcdctl.Output;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.Client;
import io.jangada.client.testing.FakeAuthService;
import io.jangada.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Tests that {@code snapshot save} leaves either a complete, verified file or none. */
final class SnapshotCommandsTest {
    private static final ByteString DATABASE = ByteString.copyFrom(new byte[512 * 300]);

    @TempDir private Path folder;

    private final CountDownLatch cancelled = new CountDownLatch(1);
    private final AtomicInteger tokenRejections = new AtomicInteger();
    private List<ByteString> blobs = List.of();
    private String version = "";
    private @Nullable Status finalStatus = Status.OK;
    private volatile boolean hasQuorum = true;
    private Server server;

    @BeforeEach
    void start() throws IOException {
        int port = FreePorts.free();
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .addService(new FakeMaintenanceService())
                        .addService(new FakeKvService())
                        .addService(new FakeAuthService())
                        .build()
                        .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    /**
     * Sends the blobs and closes the stream with the scripted status, or leaves it open if that is
     * null.
     */
    private final class FakeMaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> out) {
            ((ServerCallStreamObserver<SnapshotResponse>) out)
                    .setOnCancelHandler(cancelled::countDown);
            if (tokenRejections.getAndDecrement() > 0) {
                out.onError(
                        Status.UNAUTHENTICATED
                                .withDescription(FakeAuthService.INVALID_TOKEN)
                                .asRuntimeException());
                return;
            }
            for (ByteString blob : blobs) {
                out.onNext(SnapshotResponse.newBuilder().setBlob(blob).setVersion(version).build());
            }
            Status status = finalStatus;
            if (status != null && status.isOk()) {
                out.onCompleted();
            } else if (status != null) {
                out.onError(status.asRuntimeException());
            }
        }
    }

    private final class FakeKvService extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
            if (hasQuorum || request.getSerializable()) {
                out.onNext(RangeResponse.getDefaultInstance());
                out.onCompleted();
            } else {
                out.onError(
                        Status.UNAVAILABLE
                                .withDescription("etcdserver: no leader")
                                .asRuntimeException());
            }
        }
    }

    private static ByteString sha256(ByteString data) throws Exception {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        return ByteString.copyFrom(digest.digest(data.toByteArray()));
    }

    private void serveCompleteSnapshot() throws Exception {
        blobs =
                List.of(
                        DATABASE.substring(0, 32 << 10),
                        DATABASE.substring(32 << 10),
                        sha256(DATABASE));
    }

    private Path file() {
        return folder.resolve("backup.db");
    }

    private Output save(String... more) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--endpoints",
                                "127.0.0.1:" + server.getPort(),
                                "snapshot",
                                "save"));
        arguments.addAll(List.of(more));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        CommandConsole console =
                new CommandConsole(new ByteArrayInputStream(new byte[0]), out, err);
        int status = CommandRunner.run(arguments, Map.of(), console);
        return new Output(out.toString(ISO_8859_1), err.toString(ISO_8859_1), status);
    }

    private List<String> fileNames() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(each -> each.getFileName().toString()).toList();
        }
    }

    @Test
    void savesSnapshotWithOwnerOnlyPermissions() throws Exception {
        serveCompleteSnapshot();
        Files.writeString(folder.resolve("backup.db.part"), "left by a killed process");
        Output run = save(file().toString());
        assertThat(run).isEqualTo(new Output("Snapshot saved at " + file() + "\n", "", 0));
        assertThat(Files.readAllBytes(file()))
                .isEqualTo(DATABASE.concat(sha256(DATABASE)).toByteArray());
        assertThat(fileNames()).containsExactly("backup.db");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
    }

    @Test
    void findsAChecksumThatSpansBlobs() throws Exception {
        ByteString all = DATABASE.concat(sha256(DATABASE));
        int cut = all.size() - 5;
        blobs = List.of(all.substring(0, 7), all.substring(7, cut), all.substring(cut));

        assertThat(save(file().toString()).status()).isZero();
    }

    /** etcd sends its own store, whether or not it has a quorum. */
    @Test
    void savesFromAServerWithoutQuorumOnlyWhenAskedForItsLocalState() throws Exception {
        serveCompleteSnapshot();
        hasQuorum = false;

        Output refused = save("--command-timeout=1s", file().toString());
        assertThat(refused.status()).isOne();
        assertThat(refused.err()).contains("no backup was taken", "--local");
        assertThat(fileNames()).isEmpty();

        assertThat(save("--local", file().toString()).status()).isZero();
        assertThat(fileNames()).containsExactly("backup.db");
    }

    /** etcd and Jangada 0.4.0 ignore the request for a format. */
    @Test
    void refusesAnotherFormatThanTheRequestedOne() throws Exception {
        ByteString database = ByteString.copyFromUtf8("jangadaB").concat(DATABASE.substring(8));
        blobs = List.of(database, sha256(database));
        Output run = save("--backup-format=etcd", file().toString());
        assertThat(run.err()).contains("the server does not offer the backup format etcd");
        assertThat(run.status()).isOne();
        assertThat(fileNames()).isEmpty();
        assertThat(save("--backup-format=jangada", file().toString()).status()).isZero();
    }

    @Test
    void rejectsUnknownFormat() {
        assertThat(save("--backup-format=zip", file().toString()))
                .isEqualTo(
                        new Output(
                                "",
                                "Error: --backup-format must be etcd or jangada, was \"zip\"\n",
                                1));
    }

    @Test
    void printsServerVersionIfReported() throws Exception {
        serveCompleteSnapshot();
        version = "3.6.0";
        assertThat(save(file().toString()).out())
                .isEqualTo("Snapshot saved at " + file() + "\nServer version 3.6.0\n");
    }

    @Test
    void brokenStreamLeavesExistingFileIntact() throws Exception {
        serveCompleteSnapshot();
        blobs = blobs.subList(0, 2);
        Files.writeString(file(), "yesterday's");
        finalStatus = Status.INTERNAL.withDescription("boom");
        Output run = save(file().toString());
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .endsWith(
                        "Error: rpc error: code = Internal desc = "
                                + "127.0.0.1:"
                                + server.getPort()
                                + ": boom\n");
        assertThat(run.status()).isEqualTo(1);
        assertThat(file()).hasContent("yesterday's");
        assertThat(fileNames()).containsExactly("backup.db");
    }

    @Test
    void rejectsMissingOrWrongChecksum() throws Exception {
        serveCompleteSnapshot();
        List<ByteString> all = blobs;
        blobs = all.subList(0, 2);
        assertThat(save(file().toString()).err())
                .isEqualTo("Error: sha256 checksum not found [bytes: 153600]\n");
        blobs = List.of(all.get(0), all.get(1), sha256(ByteString.EMPTY));
        assertThat(save(file().toString()).err())
                .isEqualTo(
                        "Error: the downloaded snapshot does not match its sha256 checksum; try"
                                + " again\n");
        assertThat(fileNames()).isEmpty();
    }

    @Test
    void reportsUnwritableFile() throws Exception {
        serveCompleteSnapshot();
        Path missing = folder.resolve("missing").resolve("backup.db");
        assertThat(save(missing.toString()))
                .isEqualTo(
                        new Output(
                                "",
                                "Error: could not save to %s: no such file or directory\n"
                                        .formatted(missing),
                                1));
        Path below = Files.createFile(folder.resolve("file")).resolve("backup.db");
        assertThat(save(below.toString()))
                .isEqualTo(
                        new Output(
                                "",
                                "Error: could not save to %s: Not a directory\n".formatted(below),
                                1));
    }

    @Test
    void refreshesInvalidToken() throws Exception {
        serveCompleteSnapshot();
        tokenRejections.set(3);
        assertThat(save(file().toString(), "--user=root:x").err()).isEmpty();
        tokenRejections.set(4);
        assertThat(save(file().toString(), "--user=root:x").err())
                .contains(FakeAuthService.INVALID_TOKEN);
    }

    /** For example, the disk is full. The server can then release the snapshot. */
    @Test
    void cancelsCallWhenSinkFails() throws Exception {
        serveCompleteSnapshot();
        finalStatus = null;
        String endpoint = "127.0.0.1:" + server.getPort();
        try (Client client = Client.connect(endpoint)) {
            assertThatThrownBy(() ->
                            client.snapshot(
                                    endpoint,
                                    null,
                                    (_, _) -> {
                                        throw new IOException("full");
                                    }))
                    .hasMessage("full");
            // Long before keepalive would detect a broken connection.
            assertThat(cancelled.await(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** The command timeout applies only when it is set explicitly. */
    @Test
    void explicitTimeoutCancelsDownload() throws Exception {
        serveCompleteSnapshot();
        finalStatus = null;
        Output run = save(file().toString(), "--command-timeout=2s");
        assertThat(run.err()).endsWith("Error: context deadline exceeded\n");
        assertThat(cancelled.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(fileNames()).isEmpty();
    }

    @Test
    void validatesArgumentsBeforeSending() throws Exception {
        String one = "Error: snapshot save expects one argument\n";
        assertThat(save().err()).isEqualTo(one);
        assertThat(save("a", "b").err()).isEqualTo(one);
        assertThat(save(file().toString(), "--endpoints=h:1,h:2").err())
                .startsWith(
                        "Error: snapshot must be requested to one selected node, not multiple [");
        assertThat(fileNames()).isEmpty();
    }

    @Test
    void progressShowsSavedAndTotalBytes() {
        StringBuilder err = new StringBuilder();
        long[] now = {0};
        try (ProgressLine progress = new ProgressLine(() -> now[0], err::append)) {
            now[0] += 1_000_000_000;
            SnapshotCommands.showProgress(progress, 2000, 8000);
        }
        assertThat(err.toString()).isEqualTo("\r\033[Ksaved 2.0 kB of 10 kB\r\033[K");
    }
}

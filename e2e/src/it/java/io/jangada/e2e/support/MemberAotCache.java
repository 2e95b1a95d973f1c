package io.jangada.e2e.support;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The JVM's ahead-of-time class cache for members and tools, created once for each build. Loading
 * classes is most of the work of a start, and the tests start hundreds of members.
 */
final class MemberAotCache {
    private static final Path FOLDER = Path.of("target", "members-aot").toAbsolutePath();
    private static final int SNAPSHOT_ENTRIES = 10;
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(5);

    private MemberAotCache() {}

    /** Returns the JVM flags that use the cache. */
    static List<String> flags() {
        Path cache =
                SharedArtifact.buildOnce(FOLDER.resolve(buildId() + ".aot"), MemberAotCache::train);
        return List.of("-XX:AOTCache=" + cache, "-Xlog:aot*=off", "-Xlog:cds*=off");
    }

    /** The JVM would run old classes from the cache after a jar has changed (JDK-8377932). */
    private static String buildId() {
        List<String> jars =
                Stream.of(JangadaCommand.SERVER_BUILD, JangadaCommand.SERVER_BUILD.resolve("lib"))
                        .flatMap(folder -> files(folder, ".jar"))
                        .map(jar -> jar + " " + jar.length() + " " + jar.lastModified())
                        .sorted()
                        .toList();
        return Runtime.version() + "-" + Integer.toHexString(jars.hashCode());
    }

    private static Stream<File> files(Path folder, String suffix) {
        return Stream.of(
                Objects.requireNonNull(
                        folder.toFile().listFiles((_, name) -> name.endsWith(suffix))));
    }

    /** Records a member that has a peer, uses TLS, serves clients and takes snapshots. */
    private static Path train(Path work) throws IOException {
        files(FOLDER, ".aot").forEach(File::delete);
        Path cache = work.resolve("cache");
        TestCertificates certificates =
                new TestCertificates(Files.createDirectory(work.resolve("certs"))).member("db");
        List<String> peers =
                FreePorts.free(2).stream().map(port -> "https://127.0.0.1:" + port).toList();
        List<String> endpoints =
                FreePorts.free(2).stream().map(port -> "127.0.0.1:" + port).toList();
        BiFunction<Integer, List<String>, TestProcess> start =
                (i, options) -> {
                    List<String> command = new ArrayList<>(JangadaCommand.server(options));
                    command.addAll(
                            List.of(
                                    "--name=m" + i,
                                    "--data-dir=" + work.resolve("m" + i),
                                    "--listen-client-urls=http://" + endpoints.get(i),
                                    "--advertise-client-urls=http://" + endpoints.get(i),
                                    "--listen-peer-urls=" + peers.get(i),
                                    "--initial-advertise-peer-urls=" + peers.get(i),
                                    "--initial-cluster=m0=" + peers.get(0) + ",m1=" + peers.get(1),
                                    "--peer-trusted-ca-file=" + certificates.file("ca.crt"),
                                    "--peer-cert-file=" + certificates.file("db.crt"),
                                    "--peer-key-file=" + certificates.file("db.key"),
                                    "--snapshot-count=" + SNAPSHOT_ENTRIES));
                    return TestProcess.start(work.resolve("m" + i + ".log"), command);
                };
        try (TestProcess member = start.apply(0, List.of("-XX:AOTCacheOutput=" + cache));
                TestProcess _ = start.apply(1, List.of())) {
            member.awaitLine("ready to serve");
            Await.sparingly(
                    "the training requests succeed", () -> sendRequests(endpoints.getFirst()));
            member.closeInput();
            member.awaitExit(WRITE_TIMEOUT);
            if (!Files.exists(cache)) {
                throw new AssertionError("the training run created no cache:\n" + member.logTail());
            }
        }
        return cache;
    }

    private static boolean sendRequests(String endpoint) {
        try (Client client = Client.connect(endpoint)) {
            for (int i = 0; i < SNAPSHOT_ENTRIES; i++) {
                client.put("key", "value");
            }
            var _ = client.get("key");
            client.delete("key");
            var _ = client.grantLease(60);
            var _ = client.status(endpoint);
            return MetricsScraper.read(endpoint, "jangada_store_durable_index") > SNAPSHOT_ENTRIES;
        } catch (CallException busy) {
            return false;
        }
    }
}

package io.jangada.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.bench.cluster.BenchCertificates;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ClusterCopies;
import io.jangada.bench.cluster.Logins;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.KubernetesLoad;
import io.jangada.bench.report.BenchOutput;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Runs three members with TLS, logins, a continuous backup, an audit log, auto-compaction and a
 * standby, under a Kubernetes-shaped load with restarts. Their use of resources must level off, and
 * the members, the standby and a restore must be equal at the end.
 *
 * <p>Member 0 of each cluster is never restarted, because a restart would hide a leak.
 */
@Tag("slow")
class SoakIT {
    private static final Duration DURATION =
            Duration.ofSeconds(Long.getLong("it.soak.seconds", 3600));

    /** In a shorter run, the history and the backup are still filling their retention. */
    private static final Duration LEVELLING_MIN = Duration.ofMinutes(30);

    /** The duration of the load with all members, and of the load without one. */
    private static final double PHASE_SECONDS = Math.min(30, DURATION.toSeconds() / 12.0);

    private static final int UPDATES_BEFORE_STOP = 100;
    private static final int PAGE = 250;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void resourcesLevelOffAndAllCopiesAreEqual() throws IOException, InterruptedException {
        Path run = RunDirectory.createUnder(Path.of("target", "soak"));
        Path backup = run.resolve("backup");
        var certificates = BenchCertificates.create(run.resolve("certificates"));
        var resources = new ResourceSeries();
        HashCode expected;
        long revision;
        String[] flags = flags(backup).toArray(String[]::new);
        try (var source = BenchCluster.start(ServerProduct.JANGADA, run, 3, certificates, flags)) {
            Logins.enableBesideCertificate(source, "/registry/", "/registry0");
            var load = new KubernetesLoad(source);
            load.writeObjects();
            try (var standby =
                    ClusterCopies.startStandby(
                            source, Files.createDirectory(run.resolve("standby")))) {
                long endNanos = System.nanoTime() + DURATION.toNanos();
                for (int round = 0; round == 0 || System.nanoTime() - endNanos < 0; round++) {
                    var _ = load.run(PHASE_SECONDS);
                    resources.sample("member", source);
                    resources.sample("standby", standby);
                    resources.sampleDisk("backup", backup);
                    BenchOutput.progress("round " + round + ": " + resources.latest());
                    restartUnderLoad(round, load, source, standby);
                }
                revision = source.revisions().getMax();
                expected = hashObjects(source, 0, revision);
                assertHolds(source, revision, expected);
                assertHolds(standby, revision, expected);
            }
            assertThatThrownBy(() -> hashObjects(source, 0, 2))
                    .hasMessageContaining("has been compacted");
            assertThat(run.resolve("m0.audit")).isNotEmptyFile();
            try (var restored = restore(run, backup, revision, certificates)) {
                assertHolds(restored, revision, expected);
            }
        }
        if (DURATION.compareTo(LEVELLING_MIN) >= 0) {
            assertThat(resources.growing()).as("resources that did not level off").isEmpty();
        } else {
            BenchOutput.progress("the run is too short to judge whether resources level off");
        }
        RunDirectory.delete(run);
    }

    /** The limits are small, so that each is reached in the first third of the run. */
    private static List<String> flags(Path backup) {
        return List.of(
                "--auto-compaction-retention=" + Math.min(60, DURATION.toSeconds() / 4) + "s",
                "--backup-to=" + backup,
                "--backup-full-interval=2m",
                "--backup-retention=4m",
                "--audit-log-path=" + backup.resolveSibling(BenchCluster.NAME + ".audit"),
                "--audit-log-max-bytes=" + (1 << 20),
                "--audit-log-max-files=3");
    }

    /**
     * Stops a member of each cluster amid updates, by SIGKILL or SIGTERM, and restarts both after
     * the others have gone on. The leadership rotates, so that leaders and followers are stopped.
     */
    private static void restartUnderLoad(
            int round, KubernetesLoad load, BenchCluster source, BenchCluster standby)
            throws IOException, InterruptedException {
        int victim = 1 + round % 2;
        source.moveLeader();
        awaitLeader(source);
        long stopRevision = source.revisions().getMax() + UPDATES_BEFORE_STOP;
        var interrupted = new FutureTask<>(() -> load.run(PHASE_SECONDS));
        Thread.startVirtualThread(interrupted);
        Polling.untilTrue(
                "the load did not start", () -> source.revisions().getMax() >= stopRevision);
        for (BenchCluster cluster : List.of(source, standby)) {
            if (round % 4 == 1 || round % 4 == 2) {
                cluster.terminate(victim);
            } else {
                cluster.kill(victim);
            }
        }
        try {
            interrupted.get();
        } catch (ExecutionException ended) {
            assertThat(ended.getCause())
                    .as("why the load ended")
                    .hasMessageFindingMatch(
                            "Unavailable|etcdserver: |deadline exceeded|updates caused");
        }
        awaitLeader(source);
        load.writeObjects();
        var _ = load.run(PHASE_SECONDS);
        source.restartAndAwait(victim);
        standby.restartAndAwait(victim);
    }

    private static void awaitLeader(BenchCluster cluster) {
        Polling.until("no leader was elected", cluster::findLeader);
        cluster.awaitServing(0);
    }

    private static void assertHolds(BenchCluster cluster, long revision, HashCode expected) {
        Polling.untilTrue(
                "a member did not reach revision " + revision,
                300,
                () -> cluster.revisions().getMin() >= revision);
        for (int i = 0; i < cluster.size(); i++) {
            assertThat(hashObjects(cluster, i, revision))
                    .as(cluster.clientUrl(i))
                    .isEqualTo(expected);
        }
    }

    /** Hashes the keys, values, versions and revisions in one member's own copy of the objects. */
    private static HashCode hashObjects(BenchCluster copy, int member, long revision) {
        var request =
                RangeRequest.newBuilder()
                        .setSerializable(true)
                        .setRevision(revision)
                        .setLimit(PAGE)
                        .setKey(ByteString.copyFromUtf8("/registry/"))
                        .setRangeEnd(ByteString.copyFromUtf8("/registry0"));
        ManagedChannel channel = copy.channels.connect(member);
        try {
            Hasher hasher = Hashing.sha256().newHasher();
            RangeResponse page;
            do {
                page = KVGrpc.newBlockingStub(channel).range(request.build());
                page.getKvsList().forEach(object -> hasher.putBytes(object.toByteArray()));
                request.setKey(
                        page.getKvsList()
                                .getLast()
                                .getKey()
                                .concat(ByteString.copyFrom(new byte[1])));
            } while (page.getMore());
            return hasher.hash();
        } finally {
            channel.shutdownNow();
        }
    }

    /** A restore fails until the leader has uploaded the revision. */
    private static BenchCluster restore(
            Path run, Path backup, long revision, BenchCertificates certificates) {
        List<String> origin = List.of("--from=" + backup, "--to-revision=" + revision);
        return Polling.until(
                "revision " + revision + " was not restored",
                () -> {
                    try {
                        Path directory = Files.createTempDirectory(run, "restored");
                        return Optional.of(
                                ClusterCopies.startRestored(origin, directory, certificates));
                    } catch (IOException notYet) {
                        BenchOutput.progress("" + notYet.getMessage());
                        return Optional.empty();
                    } catch (InterruptedException stopped) {
                        throw new IllegalStateException(stopped);
                    }
                });
    }
}

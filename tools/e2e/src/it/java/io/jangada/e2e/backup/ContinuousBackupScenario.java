package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.backup.BackupFile;
import io.jangada.client.CallException;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.database.Database;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;
import io.jangada.testing.Await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Kills members and the target under load, restores random revisions, and compares them with the
 * acknowledged writes. The cluster runs with {@code --backup-to location}.
 */
final class ContinuousBackupScenario {
    /** The place that the cluster backs up to. */
    interface Target {
        String location();

        void kill() throws IOException;

        void restart() throws IOException;

        /** Runs a tool with whatever it needs to reach the target. */
        default ExitResult runTool(Path folder, String... arguments) {
            return JangadaCommand.runTool(folder, arguments);
        }
    }

    private final EndToEndCluster cluster;
    private final Target target;
    private final long seed = Long.getLong("it.seed", System.nanoTime());

    /** The revision of each acknowledged put. Every put has a key of its own. */
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    ContinuousBackupScenario(EndToEndCluster cluster, Target target) {
        this.cluster = cluster;
        this.target = target;
    }

    void run() throws IOException, InterruptedException {
        System.out.println("it.seed=" + seed);
        awaitBackup();
        long lease = cluster.client().grantLease(3600).id();
        cluster.client().users().addRole("auditor");
        AtomicBoolean stop = new AtomicBoolean();
        Thread writer = Thread.ofPlatform().start(() -> write(stop));
        try {
            injectFaults();
        } finally {
            stop.set(true);
            writer.join();
        }
        long last = cluster.client().put("end", "").header().revision();
        cluster.client().compact(last, true);
        String follower = cluster.endpoint((cluster.awaitLeader() + 1) % EndToEndCluster.MEMBERS);
        ExitResult saved = JangadaCommand.runClient("backup", "now", "--endpoints", follower);
        assertThat(saved.out())
                .contains("Saved up to revision " + last + " in " + target.location());
        cluster.kill(0, 1, 2);

        ExitResult verified =
                target.runTool(
                        cluster.directory(),
                        "backup",
                        "verify",
                        "--replay",
                        "--max-age=10m",
                        "--from",
                        target.location());
        assertThat(verified.status()).as(verified.out()).isZero();
        assertThat(verified.out())
                .contains(
                        "from revision 1 at",
                        "to revision " + last + " at",
                        "no parent, founded at",
                        "Replayed all changes",
                        "Every file is intact");

        Random random = new Random(seed);
        exportAndCompare(2 + random.nextLong(last - 2));
        exportAndCompare(2 + random.nextLong(last - 2));
        long revision = 2 + random.nextLong(last - 2);
        restoreCluster(revision);
        compare(
                revision,
                cluster.client().get(Operation.Get.of(Range.prefix("k"))).kvs().stream()
                        .collect(
                                Collectors.toMap(
                                        pair -> pair.key().toStringUtf8(), KeyValue::modRevision)));
        assertThat(cluster.client().leaseTimeToLive(lease, false).ttl()).isPositive();
        assertThat(cluster.client().users().roles().names()).containsExactly("auditor");

        awaitBackup();
        ExitResult ambiguous = restore(0, cluster.directory().resolve("late"));
        assertThat(ambiguous.status()).isEqualTo(1);
        assertThat(ambiguous.out()).contains("holds 2 timelines; choose one");
        assertThat(cluster.directory().resolve("late")).doesNotExist();
        ExitResult onlyOne =
                restore(0, cluster.directory().resolve("early"), "--to-revision", "" + revision);
        assertThat(onlyOne.status()).as(onlyOne.out()).isZero();
    }

    private void write(AtomicBoolean stop) {
        for (int i = 0; !stop.get(); i++) {
            try {
                acknowledged.put(
                        "k" + i,
                        cluster.client().put("k" + i, "v".repeat(200)).header().revision());
            } catch (CallException _) {
                // Its outcome is unknown.
            }
            LockSupport.parkNanos(10_000_000);
        }
    }

    private void injectFaults() throws IOException {
        awaitWrites();
        int first = cluster.awaitLeader();
        cluster.kill(first);
        awaitWrites();
        cluster.start(first);
        cluster.awaitServing(first);

        target.kill();
        Await.sparingly(
                "the failure in the metrics", () -> leaderMetric("jangada_backup_failing") == 1);
        awaitWrites();
        cluster.kill(0, 1, 2);
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            cluster.start(i);
        }
        awaitWrites();
        target.restart();
        awaitWrites();
    }

    private void awaitWrites() {
        int wanted = acknowledged.size() + 30;
        Await.until("writes", () -> acknowledged.size() >= wanted);
    }

    private long leaderMetric(String name) {
        return MetricsScraper.read(cluster.endpoint(cluster.awaitLeader()), name);
    }

    private void awaitBackup() {
        Await.sparingly(
                "a current backup",
                () ->
                        leaderMetric("jangada_backup_last_full_timestamp_seconds") > 0
                                && leaderMetric("jangada_backup_unsaved_entries") == 0);
    }

    private void exportAndCompare(long revision) throws IOException {
        Path file = cluster.directory().resolve("export.db");
        ExitResult exported =
                target.runTool(
                        cluster.directory(),
                        "backup",
                        "export",
                        "--from",
                        target.location(),
                        "--to-revision",
                        "" + revision,
                        "" + file);
        assertThat(exported.status()).as(exported.out()).isZero();
        Database database = new Database();
        Loader restorer = database.restorer();
        try (Image snapshot = BackupFile.read(file, true, _ -> {}).openSnapshot(_ -> {})) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                restorer.take(piece);
            }
        }
        restorer.end();
        assertThat(database.store().revision()).isEqualTo(revision);
        Map<String, Long> restored = new HashMap<>();
        try (var versions = database.store().snapshot()) {
            for (var version = versions.next(); version != null; version = versions.next()) {
                restored.put(
                        UTF_8.decode(version.key().buffer()).toString(), version.modRevision());
            }
        }
        compare(revision, restored);
    }

    private void compare(long revision, Map<String, Long> restored) {
        assertThat(restored.values()).allMatch(modified -> modified <= revision).contains(revision);
        acknowledged.forEach((key, written) -> {
            if (written <= revision) {
                assertThat(restored).containsEntry(key, written);
            }
        });
    }

    private ExitResult restore(int member, Path data, String... moment) {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore"));
        arguments.addAll(List.of("--from", target.location()));
        arguments.addAll(List.of(moment));
        arguments.addAll(cluster.identityFlags(member, data));
        return target.runTool(cluster.directory(), arguments.toArray(String[]::new));
    }

    /** Each member restores by itself. They form a cluster only if their results are the same. */
    private void restoreCluster(long revision) {
        Function<Integer, Path> data = member -> cluster.directory().resolve("restored" + member);
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            ExitResult restored = restore(i, data.apply(i), "--to-revision", "" + revision);
            assertThat(restored.status()).as(restored.out()).isZero();
            assertThat(data.apply(i).resolve("replay.tmp")).doesNotExist();
        }
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            cluster.start(i, data.apply(i));
        }
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            cluster.awaitServing(i);
        }
    }
}

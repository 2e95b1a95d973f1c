package io.jangada.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.MemberStatus;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Backs up a cluster of three under load, in Jangada's format with its command line and in etcd's
 * with Debian's etcdctl, then kills it and restores it on the same addresses. In CI,
 * SecureRunbooksIT restores three servers, SnapshotCommandTest covers the formats, and EtcdctlCases
 * saves with etcdctl.
 */
@Tag("slow")
final class BackupIT {
    private static final int KEYS = 100;
    private static final long BUMP = 1_000_000_000L;
    private static final Pattern REVISION = Pattern.compile("\"revision\":([0-9]+)");

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.withShortTimeouts();

    @TempDir private static Path folder;

    @BeforeAll
    static void requireTools() {
        Tools.require("etcdctl");
    }

    @Test
    void restoredClusterContainsBackedUpKeys() {
        for (int i = 0; i < KEYS; i++) {
            CLUSTER.client().put("kept/" + i, "value " + i);
        }
        Path jangadaBackup = folder.resolve("ours.db");
        Path etcdctlBackup = folder.resolve("theirs.db");
        try (WriteLoad load = WriteLoad.start(CLUSTER.endpoints(), 2, Duration.ofMillis(10))) {
            load.awaitMore(50);
            String saved = "Snapshot saved at " + jangadaBackup + "\nServer version 3.6.0\n";
            assertThat(
                            jangada(
                                    "--endpoints",
                                    CLUSTER.endpoint(1),
                                    "snapshot",
                                    "save",
                                    "--backup-format=jangada",
                                    "" + jangadaBackup))
                    .isEqualTo(new ExitResult(saved, 0));
            ExitResult run =
                    etcdctl(
                            "--endpoints",
                            CLUSTER.endpoint(2),
                            "snapshot",
                            "save",
                            "" + etcdctlBackup);
            assertThat(run.out()).endsWith("Snapshot saved at " + etcdctlBackup + "\n");
            assertThat(run.status()).isZero();
            assertThat(etcdctl("snapshot", "status", "" + etcdctlBackup, "-w", "json").out())
                    .contains("\"revision\":" + revision(etcdctlBackup) + ",");
            load.awaitMore(50);
            load.stop();
        }
        CLUSTER.kill(0, 1, 2);
        restoreJangadaBackup(jangadaBackup);
        CLUSTER.kill(0, 1, 2);
        restoreEtcdctlBackupWithBump(etcdctlBackup);
    }

    /**
     * Starts two restored members, then a member of the old cluster, which must be rejected, then
     * the third restored one.
     */
    private void restoreJangadaBackup(Path file) {
        long revision = revision(file);
        assertThat(revision).isGreaterThan(KEYS);
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            restore(i, "new", file);
        }
        start(0, "new");
        start(1, "new");
        CLUSTER.awaitServing(0);
        long jumped = CLUSTER.client(0).get(all()).header().revision();
        assertThat(jumped).isGreaterThan(revision + 1_000_000_000);
        assertAllKeysPresent(0, jumped);
        assertThat(CLUSTER.client(0).get(all().atRevision(revision - 1)).count())
                .isGreaterThanOrEqualTo(KEYS);

        CLUSTER.start(2);
        CLUSTER.member(2).awaitLine("cluster id");
        CLUSTER.client(0).put("after", "the restore");
        Await.until("the old member reports its status", () -> CLUSTER.status(2).isPresent());
        MemberStatus old = CLUSTER.client(2).status(CLUSTER.endpoint(2));
        assertThat(old.leader()).isZero();
        assertThat(old.header().clusterId())
                .isNotEqualTo(CLUSTER.client(0).get(all()).header().clusterId());
        Operation.Get after = Operation.Get.of(Range.key("after"));
        // The client retries until its deadline, so the last attempt may end as a timeout.
        assertThatThrownBy(() -> CLUSTER.client(2).get(after.asSerializable()))
                .as("the old member has no quorum, so it never catches up")
                .isInstanceOfAny(CallException.Failed.class, CallException.TimedOut.class);
        CLUSTER.kill(2);

        start(2, "new");
        CLUSTER.awaitServing(2);
        assertAllKeysPresent(2, jumped + 1);
        assertThat(CLUSTER.client(2).get(after).count()).isOne();
    }

    private void restoreEtcdctlBackupWithBump(Path file) {
        long revision = revision(file);
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            restore(i, "raised", file, "--bump-revision", "" + BUMP, "--mark-compacted");
            start(i, "raised");
        }
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            CLUSTER.awaitServing(i);
            assertAllKeysPresent(i, revision + BUMP);
            Client member = CLUSTER.client(i);
            assertThatThrownBy(() -> member.get(all().atRevision(revision)))
                    .hasMessage("etcdserver: mvcc: required revision has been compacted");
        }
        CLUSTER.client().put("after", "the restore");
        assertThat(CLUSTER.client(1).get(all()).header().revision()).isEqualTo(revision + BUMP + 1);
    }

    private static Operation.Get all() {
        return Operation.Get.of(Range.prefix("kept/"));
    }

    private static void assertAllKeysPresent(int member, long revision) {
        Result.Get all = CLUSTER.client(member).get(all());
        assertThat(all.header().revision()).isEqualTo(revision);
        List<String> values = new ArrayList<>();
        for (KeyValue kv : all.kvs()) {
            values.add(kv.text());
        }
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            expected.add("value " + i);
        }
        assertThat(values).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static void restore(int member, String directoryName, Path file, String... flags) {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
        arguments.addAll(CLUSTER.identityFlags(member, data(member, directoryName)));
        arguments.addAll(List.of(flags));
        ExitResult run = JangadaCommand.runTool(folder, arguments.toArray(String[]::new));
        assertThat(run.out()).startsWith("Restored ");
        assertThat(run.status()).isZero();
    }

    private static void start(int member, String directoryName) {
        CLUSTER.start(member, data(member, directoryName));
    }

    private static Path data(int member, String directoryName) {
        return folder.resolve(directoryName).resolve(EndToEndCluster.name(member));
    }

    private static long revision(Path file) {
        ExitResult run =
                JangadaCommand.runTool(folder, "snapshot", "status", "-w", "json", file.toString());
        Matcher revision = REVISION.matcher(run.out());
        assertThat(revision.find()).as("%s", run).isTrue();
        return Long.parseLong(revision.group(1));
    }

    private static ExitResult jangada(String... arguments) {
        return run(JangadaCommand.launcher().toString(), arguments);
    }

    private static ExitResult etcdctl(String... arguments) {
        return run("etcdctl", arguments);
    }

    private static ExitResult run(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(arguments));
        return TestProcess.run(folder, command);
    }
}

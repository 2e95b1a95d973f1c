package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Image;
import io.jangada.node.session.RequestId;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongPredicate;

/** Backups of running members, and the clusters that are restored from them. */
@Tag("long")
final class BackupRestoreTest extends ClusterTestBase {
    private static final Duration SHORT = Duration.ofSeconds(1);

    @Test
    void backupThatCannotBeReadBackReplacesNoOlderOne() throws IOException {
        Path folder = Files.createDirectory(root.resolve("backups"));
        Counter damaging =
                new Counter() {
                    @Override
                    public Image snapshot() {
                        Image state = Objects.requireNonNull(super.snapshot());
                        return () -> {
                            damagePartialFiles(folder);
                            return state.next();
                        };
                    }
                };
        RaftNode<Long> node = cluster.start(cluster.withFounders(cluster.builder(1, damaging), 1));
        cluster.add(1, 5);
        Path file = Files.writeString(folder.resolve("backup"), "older");

        assertThatThrownBy(() -> node.backup(file)).hasMessageContaining("cannot be read back");
        assertThat(file).hasContent("older");
        assertThat(folder.toFile().list()).containsExactly("backup");
    }

    private static void damagePartialFiles(Path folder) {
        try (var files = Files.newDirectoryStream(folder, "*.part")) {
            for (Path partial : files) {
                Files.write(partial, new byte[4096]);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void restoredClusterHasTheStateAndRefusesOldMembersAndSessions() throws IOException {
        Path file = root.resolve("backup");
        cluster.startFounders(3);
        cluster.add(1, 5);
        Await.until(
                "the latest version",
                () -> cluster.node(1).status().clusterVersion() == ClusterVersion.LATEST);
        RaftSession<Long> session = cluster.node(1).openSession().join();
        assertThat(session.propose(Counter.add(2)).join().orElseThrow()).isEqualTo(7);
        BackupInfo backup = cluster.node(2).backup(file);
        assertThat(backup.isLinearizable()).isTrue();
        assertThat(backup.clusterVersion()).isEqualTo(ClusterVersion.LATEST);
        cluster.add(3, 100);
        for (long id = 1; id <= 3; id++) {
            cluster.stop(id);
        }

        for (long id = 1; id <= 3; id++) {
            Path restored = root.resolve("restored-" + id);
            assertThat(cluster.founder(id, 3).directory(restored).restore(file)).isEqualTo(backup);
            cluster.start(cluster.founder(id, 3).directory(restored));
        }
        assertThat(cluster.add(1, 0)).isEqualTo(7);
        assertThat(cluster.add(2, 0)).isEqualTo(7);
        cluster.stop(3);
        RaftNode<Long> old = cluster.start(cluster.founder(3, 3).requestTimeout(SHORT));

        assertThat(cluster.add(1, 1)).isEqualTo(8);
        assertThat(cluster.node(1).status().appliedIndex()).isGreaterThan(backup.index());
        assertThat(cluster.node(1).backup(OutputStream.nullOutputStream()).clusterId())
                .isNotEqualTo(backup.clusterId());
        assertThat(old.propose(Counter.add(1000)).join()).isInstanceOf(RaftOutcome.Rejected.class);
        RequestId retry = new RequestId(session.id(), 1, 1);
        Await.until(
                "the retry is refused",
                () ->
                        cluster.node(2).propose(retry, Counter.add(2)).join()
                                        instanceof RaftOutcome.Rejected<Long> rejected
                                && rejected.reason() == FailureReason.SESSION_EXPIRED);

        // "Replace a member" in docs/operate/embedded-operations.md.
        cluster.stop(3);
        cluster.node(1).removeMember(3).join();
        var added = cluster.node(1).addMember(4, cluster.address(3));
        cluster.start(cluster.builder(4).join(cluster.address(1)).listen(cluster.address(3)));
        assertThat(added.join().voters()).containsExactly(1L, 2L, 4L);
        assertThat(cluster.sum(4)).isEqualTo(8);
    }

    @Test
    void memberThatIsRestoredAgainIsRefusedAndToldToJoin() throws IOException {
        Path file = root.resolve("backup");
        RestoreRefusalTest.writeBackup(file, "test", RestoreRefusalTest.sum(5));
        for (long id = 1; id <= 3; id++) {
            cluster.founder(id, 3).restore(file);
        }
        cluster.startFounders(3);
        cluster.add(3, 1);
        cluster.stop(3);

        Path again = root.resolve("again");
        cluster.founder(3, 3).directory(again).restore(file);
        cluster.start(cluster.founder(3, 3).directory(again));
        LongPredicate refuses = id -> cluster.node(id).status().refusedMembers().contains(3L);
        Await.until("the refusal", () -> refuses.test(1) || refuses.test(2));
        assertFails(
                cluster.node(refuses.test(1) ? 1 : 2).readmitMember(3),
                FailureReason.INVALID,
                "move its data directory away, start it with join, and try again");
    }

    @Test
    void memberThatRestartsWithoutQuorumBacksUpWhatItHadApplied() throws IOException {
        RaftNode<Long> before = cluster.start(cluster.founder(1, 2));
        cluster.start(cluster.founder(2, 2));
        Await.until("readiness without a request", () -> before.status().isReady());
        cluster.add(1, 5);
        long applied = before.backup(root.resolve("before")).index();
        cluster.stop(2);
        Await.until("the lost quorum", () -> !before.status().isReady());
        cluster.stop(1);

        RaftNode<Long> survivor = cluster.start(cluster.founder(1, 2));

        assertThat(survivor.backupLocal(root.resolve("after")).index())
                .isGreaterThanOrEqualTo(applied);
        assertThat(survivor.status().readiness().reason()).contains("no leader is known");
    }

    @Test
    void memberWithoutQuorumTakesOnlyALocalBackup() throws IOException {
        Path file = root.resolve("backup");
        RaftNode<Long> survivor = cluster.start(cluster.founder(1, 2).requestTimeout(SHORT));
        assertThatIOException()
                .isThrownBy(() -> survivor.backupLocal(file))
                .withMessageContaining("the backup would be empty");
        cluster.start(cluster.founder(2, 2));
        cluster.add(2, 5);
        survivor.awaitReady().join();
        cluster.stop(2);

        assertThatIOException()
                .isThrownBy(() -> survivor.backup(file))
                .withMessageEndingWith("backupLocal needs no quorum")
                .withCauseInstanceOf(RaftException.class);
        assertThat(file).doesNotExist();
        BackupInfo backup;
        try (OutputStream out = Files.newOutputStream(file)) {
            backup = survivor.backupLocal(out);
        }
        assertThat(backup.isLinearizable()).isFalse();

        RestoreOptions options =
                RestoreOptions.DEFAULT
                        .withSourceCluster("test")
                        .withSkippedIndexes(1_000_000)
                        .withSkippedTerms(1000);
        cluster.builder(7).cluster("copy").member(7, cluster.address(7)).restore(file, options);
        RaftNode<Long> copy = cluster.start(cluster.builder(7).cluster("copy"));
        assertThat(cluster.add(7, 1)).isEqualTo(6);
        assertThat(copy.status().appliedIndex()).isGreaterThan(backup.index() + 1_000_000);
        assertThat(copy.status().term()).isGreaterThan(backup.term() + 1000);
    }
}

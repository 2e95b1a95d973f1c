package io.jangada.server.datadir;

import static io.jangada.testing.server.SessionCalls.attempt;
import static io.jangada.testing.server.SessionCalls.kv;
import static io.jangada.testing.server.SessionCalls.put;
import static io.jangada.testing.server.SessionCalls.withHeaders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.client.Client;
import io.jangada.server.config.StartupException;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.SampleData;
import io.jangada.server.support.ServedState;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;
import io.jangada.testing.server.SessionCalls;
import io.jangada.testing.server.StoreFiles;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tests what a sole member keeps in its {@code store} directory, and which ones it refuses. */
@Tag("long")
final class StoreDirectoryTest {
    private static final String[] COMPACTING = {
        "--snapshot-count=5", "--snapshot-catchup-entries=0"
    };

    @TempDir private Path folder;
    private Path data;
    private String peerUrl;

    @BeforeEach
    void chooseAddress() throws Exception {
        data = folder.resolve("data");
        peerUrl = "http://127.0.0.1:" + FreePorts.free();
    }

    private TestMember start(Path directory, String... flags) throws Exception {
        List<String> all = new ArrayList<>(List.of("--bcrypt-cost=4"));
        all.add("--listen-peer-urls=" + peerUrl);
        all.add("--initial-advertise-peer-urls=" + peerUrl);
        all.add("--initial-cluster=default=" + peerUrl);
        all.addAll(List.of(flags));
        return TestMember.start(directory, all.toArray(String[]::new));
    }

    private void fill(Path directory, String... flags) throws Exception {
        try (TestMember member = start(directory, flags);
                Client client = member.client().build()) {
            member.awaitLatestClusterVersion();
            for (int i = 0; i < 20; i++) {
                client.put("key" + i, "value");
            }
        }
    }

    @Test
    void restartKeepsEverythingWithoutApplyingItAgain() throws Exception {
        List<String> served;
        String session;
        PutResponse first;
        String valid;
        String revoked;
        try (TestMember member = start(data)) {
            member.awaitLatestClusterVersion();
            Channel open = member.channel();
            long _ = SampleData.writeHistory(open, 1, 5);
            SampleData.writeUsers(open);
            revoked = token(open, SampleData.PASSWORD);
            var change = AuthUserChangePasswordRequest.newBuilder().setName("root");
            var _ =
                    AuthGrpc.newBlockingStub(withHeaders(open, "token", revoked))
                            .userChangePassword(change.setPassword("changed").build());
            valid = token(open, "changed");
            Channel root = withHeaders(open, "token", valid);
            session = SessionCalls.open(root, 600);
            first = kv(attempt(root, session, 1)).put(put("key", "value"));
            served = ServedState.of(root);
        }

        try (TestMember member = start(data)) {
            MetricsScrape metrics = MetricsScrape.of(member);
            Channel root = withHeaders(member.channel(), "token", valid);
            Channel stale = withHeaders(member.channel(), "token", revoked);

            assertThat(metrics.value("jangada_store_on_disk")).isEqualTo(1);
            assertThat(metrics.value("jangada_store_disk_size_in_bytes")).isPositive();
            assertThat(metrics.value("jangada_store_durable_index")).isGreaterThan(20);
            assertThat(member.body("/metrics"))
                    .as("commands that were applied again, and attributes published again")
                    .doesNotContain("op=\"Txn\"", "op=\"Authenticate\"", "ClusterMemberAttrSet");
            ServedState.assertServes(root, served);
            assertThatThrownBy(() -> SessionCalls.version(stale, "key"))
                    .hasMessageContaining("invalid auth token");
            assertThat(
                            kv(attempt(root, session, 1))
                                    .put(put("key", "value"))
                                    .getHeader()
                                    .getRevision())
                    .isEqualTo(first.getHeader().getRevision());
            assertThat(SessionCalls.version(root, "key")).isEqualTo(1);
        }
    }

    private static String token(Channel channel, String password) {
        var login = AuthenticateRequest.newBuilder().setName("root").setPassword(password);
        return AuthGrpc.newBlockingStub(channel).authenticate(login.build()).getToken();
    }

    @Test
    void refusesTheStoreOfAnotherClusterOrDataDirectory() throws Exception {
        Path twin = folder.resolve("twin");
        Path other = folder.resolve("other");
        fill(data);
        fill(twin);
        fill(other, "--initial-cluster-token=other");
        Path store = data.resolve("member/store");
        Files.move(store, folder.resolve("own"));

        Files.move(other.resolve("member/store"), store);
        assertRefused("the store in " + store + " belongs to cluster ");
        StoreFiles.delete(data);
        Files.move(twin.resolve("member/store"), store);
        assertRefused("the store in " + store + " belongs to another data directory of member ");
        StoreFiles.delete(data);

        Files.move(folder.resolve("own"), store);
        assertServesKeys();
    }

    @Test
    void choosesTheRemedyByWhatIsWrongWithTheLog() throws Exception {
        Path twin = folder.resolve("twin");
        start(data).close();
        start(twin).close();
        Path vote = data.resolve("member/vote");

        Files.delete(vote);
        assertRefused("vote are lost; if the other members have a quorum, move ");
        Files.copy(twin.resolve("member/vote"), vote);
        assertRefused("belongs to another member; " + ServerDirectory.MERGED_ADVICE);
    }

    @Test
    void keepsItsStoreWhenANewClusterIsForced() throws Exception {
        fill(data, COMPACTING);

        assertServesKeys("--force-new-cluster");
        assertServesKeys();
    }

    @Test
    void refusesToStartWithoutTheStoreThatItsLogReliesOn() throws Exception {
        try (TestMember member = start(data, COMPACTING);
                Client client = member.client().build();
                Stream<Path> files = Files.list(data.resolve("member"))) {
            Path oldest =
                    files.filter(file -> file.toString().contains("/segment-"))
                            .sorted()
                            .findFirst()
                            .orElseThrow();
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (Files.exists(oldest)) {
                assertThat(System.nanoTime()).as("the time to compact").isLessThan(deadline);
                client.put("more", "x".repeat(1 << 20));
            }
        }
        StoreFiles.deleteManifest(data);
        assertRefused("MANIFEST");
        assertThat(data.resolve("member/store/corrupt")).doesNotExist();
        StoreFiles.delete(data);

        assertRefused(data.resolve("member/store") + ", which is missing or empty");
    }

    @Test
    void rebuildsAStoreThatCannotBeOpenedFromItsCompleteLog() throws Exception {
        fill(data);
        StoreFiles.deleteManifest(data);

        assertRefused("no other member can replace it", "--force-new-cluster");
        assertServesKeys();
        assertThat(data.resolve("member/store/corrupt")).isNotEmptyDirectory();
    }

    @Test
    void scrubbingReportsACorruptTableAndTheOnlyMemberKeepsServing() throws Exception {
        try (TestMember member = start(data);
                Client client = member.client().build()) {
            member.awaitLatestClusterVersion();
            client.put("cold", new Random(1).longs(5000).boxed().toList().toString());
        }
        try (TestMember member = start(data, "--scrub-interval=100ms");
                Client client = member.client().build()) {
            MetricsScrape.await(member, "jangada_store_scrub_passes_total", passes -> passes > 0);
            MetricsScrape.await(member, "jangada_log_scrub_passes_total", passes -> passes > 0);
            MetricsScrape intact = MetricsScrape.of(member);
            assertThat(intact.value("jangada_log_scrubbed_bytes_total")).isPositive();
            assertThat(intact.value("jangada_store_damaged_files")).isZero();

            String _ = StoreFiles.corruptValues(data);

            MetricsScrape.await(member, "jangada_store_damaged_files", files -> files == 1);
            client.put("key", "value");
        }
    }

    private void assertRefused(String reason, String... flags) {
        assertThatThrownBy(() -> start(data, flags).close())
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(reason);
    }

    private void assertServesKeys(String... flags) throws Exception {
        try (TestMember member = start(data, flags)) {
            assertThat(SessionCalls.version(member.channel(), "key19")).isEqualTo(1);
        }
    }
}

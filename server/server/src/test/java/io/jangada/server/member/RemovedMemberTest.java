package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.node.Stop;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A learner joins a cluster of one, stops, and then starts in changed circumstances. */
final class RemovedMemberTest {
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    private final Stop stop =
            new Stop() {
                @Override
                public void fatal(String reason, @Nullable Throwable cause) {
                    ended.complete("fatal: " + reason);
                }

                @Override
                public void removed(String why) {
                    ended.complete(why);
                }
            };

    private Path folder;
    private TestMember founder;
    private ClusterGrpc.ClusterBlockingStub cluster;
    private String founderUrl;
    private int port;
    private long id;

    @BeforeEach
    void joinAndStop(@TempDir Path directory) throws Exception {
        folder = directory;
        founder = TestMember.start(folder.resolve("founder"));
        cluster = ClusterGrpc.newBlockingStub(founder.channel());
        founderUrl =
                cluster.memberList(MemberListRequest.getDefaultInstance())
                        .getMembers(0)
                        .getPeerURLs(0);
        port = FreePorts.free();
        MemberAddRequest add =
                MemberAddRequest.newBuilder()
                        .addPeerURLs("http://127.0.0.1:" + port)
                        .setIsLearner(true)
                        .build();
        id = cluster.memberAdd(add).getMember().getID();
        try (MemberServer learner = start("learner")) {
            assertThat(learner.awaitReady()).isTrue();
        }
    }

    @AfterEach
    void stopFounder() {
        founder.close();
    }

    private MemberServer start(String directory, String... flags) throws StartupException {
        List<String> arguments =
                TestMember.arguments(
                        folder.resolve(directory),
                        port,
                        "--name=second",
                        "--initial-cluster=default=%s,second=http://127.0.0.1:%s"
                                .formatted(founderUrl, Integer.toString(port)),
                        "--initial-cluster-state=existing");
        arguments.addAll(List.of(flags));
        return MemberServer.start(
                ConfigLoader.load(Flags.read(arguments, Map.of())),
                MemoryBudget.ofJvm(),
                TestMember.environment(),
                stop);
    }

    private String endOf(String directory) throws Exception {
        try (MemberServer _ = start(directory)) {
            return ended.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void memberRemovedWhileDownSaysSoAtEveryStartEvenWithoutPeers() throws Exception {
        cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
        assertThat(endOf("learner")).startsWith("this member was removed from the cluster");

        founder.stop();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> start("learner"))
                    .hasMessageStartingWith("this member was removed from the cluster")
                    .isInstanceOfSatisfying(
                            StartupException.class,
                            refused -> assertThat(refused.isRemoved()).isTrue());
        }
    }

    @Test
    void removedMemberCanStillBeForcedIntoANewCluster() throws Exception {
        cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
        assertThat(endOf("learner")).contains("was removed");

        start("learner", "--force-new-cluster").close();
        try (MemberServer alone = start("learner")) {
            assertThat(alone.awaitReady()).isTrue();
        }
    }

    @Test
    void memberOnAnEmptyDirectoryStopsWithCauseAndNextStep() throws Exception {
        String member = Long.toHexString(id);
        assertThat(endOf("empty"))
                .startsWith("fatal: member " + member + " has lost its data")
                .contains("member remove " + member);
    }
}

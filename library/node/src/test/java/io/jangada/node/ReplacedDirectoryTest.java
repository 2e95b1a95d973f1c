package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.support.Counter;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A member that {@link Node#open} starts on a wiped or rolled-back directory never votes. */
@Tag("long")
final class ReplacedDirectoryTest {
    private static final ServerId ONE = new ServerId(1);
    private static final ServerId TWO = new ServerId(2);
    private static final ServerId THREE = new ServerId(3);
    private static final Members MEMBERS = Members.of(ONE, TWO, THREE);

    private final LocalNetwork network = new LocalNetwork();
    private final Map<ServerId, Node<Long>> nodes = new TreeMap<>();
    private VersionSupport versions = VersionSupport.DEFAULT;
    @TempDir private Path folder;

    @AfterEach
    void close() {
        nodes.values().forEach(Node::close);
    }

    private void open(ServerId id, String directory) throws IOException {
        nodes.put(
                id,
                Node.open(
                        folder.resolve(directory),
                        Config.of(id, MEMBERS, Settings.of(20, 200))
                                .withRequestTimeout(1_000_000_000),
                        new Counter(),
                        _ -> network.transport(id),
                        (_, _) -> {},
                        versions));
    }

    private Node<Long> node(ServerId id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private void awaitWrite(ServerId id) {
        Await.until(
                "member " + id + " applies a write",
                () -> node(id).propose(Bytes.utf8("1")).join() instanceof Outcome.Applied<Long>);
    }

    /** Leaves member 3 stopped, with an empty directory "wiped" and an outdated one, "copy". */
    private void runAndStopTheThird() throws IOException {
        for (ServerId id : MEMBERS.voters()) {
            open(id, "member-" + id);
        }
        awaitWrite(THREE);
        node(THREE).close();
        Path copy = Files.createDirectory(folder.resolve("copy"));
        try (Stream<Path> files = Files.list(folder.resolve("member-3"))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        open(THREE, "member-3");
        awaitWrite(THREE);
        node(THREE).close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wiped", "copy"})
    void formsNoQuorum(String directory) throws IOException {
        runAndStopTheThird();
        node(TWO).close();
        open(THREE, directory);

        assertThat(node(ONE).propose(Bytes.utf8("1")).join()).isInstanceOf(Outcome.Refused.class);
        assertThat(node(THREE).hasCaughtUp()).isFalse();
    }

    @Test
    void rolledBackMemberVotesAgainOnceItIsReadmitted() throws IOException {
        runAndStopTheThird();
        open(THREE, "copy");
        Await.until(
                "member 3 is refused",
                () -> node(THREE).readiness().toString().contains("Node.readmit(3)"));

        node(ONE).read().join();
        assertThat(node(ONE).readmit(THREE).join()).isInstanceOf(ChangeOutcome.Changed.class);
        awaitWrite(THREE);
        Await.until("member 3 is ready", () -> node(THREE).readiness().isReady());
        node(TWO).close();
        awaitWrite(THREE);
    }

    @Test
    void refusesToClaimAClusterVersionThatThisReleaseLacks() {
        int next = ClusterVersion.LATEST + 1;
        versions = new VersionSupport("", ClusterVersion.INITIAL, next, next);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(ONE, "member-1"))
                .withMessageEndingWith("was " + next);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void secondMemberWithTheSameIdLeavesTheFirstConnected() throws IOException {
        for (ServerId id : MEMBERS.voters()) {
            open(id, "member-" + id);
        }
        assertThatIllegalStateException()
                .isThrownBy(() -> open(THREE, "clone"))
                .withMessageContaining("already running");
        awaitWrite(THREE);
    }

    @Test
    void opensASeededDirectoryWithAnyClusterId() throws IOException {
        for (ServerId id : MEMBERS.voters()) {
            Seed.bootstrap(
                    FileDisk.open(folder.resolve("member-" + id)),
                    Identity.expected(42, id, id.value(), "mine"),
                    MEMBERS,
                    Objects.requireNonNull(new Counter().snapshot()));
            open(id, "member-" + id);
        }
        awaitWrite(THREE);
    }
}

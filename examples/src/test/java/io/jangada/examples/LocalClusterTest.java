package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Config;
import io.jangada.node.LocalNetwork;
import io.jangada.node.Node;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LocalClusterTest {
    /** The first member fails with STOPPED, and the second, without a quorum, with NO_LEADER. */
    @Test
    void laterFailureDoesNotHideUnknownOutcome(@TempDir Path directory) throws IOException {
        Members both = Members.of(new ServerId(1), new ServerId(2));
        LocalNetwork network = new LocalNetwork();
        try (LocalCluster<Long> cluster = new LocalCluster<>(new ArrayList<>())) {
            for (ServerId id : both.voters()) {
                Config config =
                        Config.of(id, both, Settings.of(10, 100))
                                .withRequestTimeout(TimeUnit.MILLISECONDS.toNanos(200));
                cluster.members()
                        .add(
                                Node.open(
                                        directory.resolve("member-" + id),
                                        config,
                                        new ReplicatedLog(),
                                        _ -> network.transport(id),
                                        (_, _) -> {}));
            }
            cluster.members().getFirst().close();

            assertThat(cluster.proposeIdempotent("anna 1 a"))
                    .isEqualTo(new Outcome.Refused<>(Reason.STOPPED));
        }
    }
}

package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Stats;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.server.etcd.state.SnapshotLoadProgress;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The log line that says why a member is not ready yet. */
final class NotReadyMessageTest {
    private static final ServerId SELF = new ServerId(1);

    private final SnapshotLoadProgress load = new SnapshotLoadProgress();

    private String message(@Nullable ServerId leader, long applied, long received, long expected) {
        return NotReadyMessage.of(
                new Status(SELF, Standing.FOLLOWER, 1, leader, 1, 0, 5000, 5000, 5000, applied),
                new Stats(0, 0, 0, 0, 0, 0, received, expected, 0, 0),
                load);
    }

    @Test
    void describesTheLoadingOfASnapshot() {
        load.expect(2000L << 20);
        load.add(300L << 20);
        assertThat(message(SELF, 0, 0, 0)).endsWith("yet: loaded 300 of 2000 MiB of a snapshot");
        load.end();
        assertThat(message(SELF, 0, 0, 0)).contains("applied 0 of");
        load.add(5L << 20);
        assertThat(message(SELF, 0, 0, 0)).endsWith("yet: loaded 5 MiB of a snapshot");
    }

    @Test
    void describesWhatTheMemberWaitsFor() {
        assertThat(message(SELF, 0, 300L << 20, 2000L << 20))
                .endsWith("yet: received 300 of 2000 MiB of a snapshot");
        assertThat(message(SELF, 1200, 0, 0))
                .endsWith("yet: applied 1200 of 5000 committed entries");
        assertThat(message(null, 5000, 0, 0)).contains("no leader is known");
        assertThat(message(SELF, 5000, 0, 0)).endsWith("waiting for a response from the leader");
    }
}

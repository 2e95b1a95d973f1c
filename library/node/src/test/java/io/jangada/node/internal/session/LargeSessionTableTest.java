package io.jangada.node.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.apply.SnapshotEnvelope;
import io.jangada.node.internal.buffer.ByteQueue;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.util.Objects;
import java.util.Random;

/** A full session table passes through a snapshot without a second copy of it in memory. */
final class LargeSessionTableTest {

    private static NodeState filled(long seed) {
        Random random = new Random(seed);
        NodeState state = NodeState.startingAt(2, Members.of(new ServerId(1)));
        for (long index = 1; index <= 1500; index++) {
            SessionId id = new SessionId(index, seed);
            byte[] response =
                    new byte[random.nextInt(index < 1000 ? 70 : SessionLimits.RESPONSE_BYTES_MAX)];
            random.nextBytes(response);
            state.sessions().open(id, 1000);
            state.sessions()
                    .remember(
                            Objects.requireNonNull(state.sessions().find(id)),
                            1,
                            new AppliedRequest(
                                    index, 0, Bytes.utf8("summary"), Bytes.owned(response)));
        }
        return state;
    }

    @Test
    void snapshotSharesTheResponses() {
        SessionTable table = filled(1).sessions();
        Session last = Objects.requireNonNull(table.find(new SessionId(1500, 1)));
        assertThat(table.encode().getLast())
                .isSameAs(last.requests.firstEntry().getValue().response);
    }

    @Test
    void restoreFreesTheOldResponsesFirstAndYieldsTheCapturedTable() {
        NodeState source = filled(1);
        Bytes expected = ByteQueue.join(source.sessions().encode());
        NodeState target = filled(2);
        try (Image image = SnapshotEnvelope.wrap(source, Image.of(Bytes.EMPTY))) {
            source.sessions().restore(Bytes.EMPTY);
            Loader loader = SnapshotEnvelope.unwrap(target, version -> Loader.whole(body -> {}));
            assertThat(target.sessions().cachedBytes()).isZero();
            for (Bytes chunk = image.next(); chunk != null; chunk = image.next()) {
                assertThat(chunk.size()).isBetween(1, 400_000);
                loader.take(chunk);
            }
            loader.end();
        }
        assertThat(ByteQueue.join(target.sessions().encode())).isEqualTo(expected);
    }
}

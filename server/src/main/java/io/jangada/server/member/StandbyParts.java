package io.jangada.server.member;

import io.jangada.database.consistency.StoreTrust;
import io.jangada.kv.Result;
import io.jangada.node.Outcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ServerDirectory;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.schedule.BackgroundJobs;
import io.jangada.standby.etcd.EtcdSource;
import io.jangada.standby.follow.FollowContext;
import io.jangada.standby.follow.SourceFollower;
import io.jangada.standby.follow.SourceReadBarrier;
import io.jangada.standby.follow.StandbyHost;
import io.jangada.standby.source.Source;
import io.jangada.standby.state.StandbyMachine;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

/** Runs the parts of a standby. In any other cluster they sleep. */
final class StandbyParts {
    private record ReplicaHost(Replica replica) implements StandbyHost {
        @Override
        public long leaderTerm() {
            Status status = replica.publishedStatus();
            boolean leads =
                    status.role() == Standing.LEADER && replica.trust() == StoreTrust.TRUSTED;
            return leads ? status.currentTerm() : 0;
        }

        @Override
        public int clusterVersion() {
            return replica.clusterVersion();
        }

        @Override
        public long quotaBytes() {
            return replica.quotaBytes();
        }

        @Override
        public CompletableFuture<Outcome<Result>> propose(Bytes command) {
            return replica.node().propose(command);
        }
    }

    private final StandbyMachine machine;
    private final SourceReadBarrier barrier;
    private final BackgroundJobs.Slot followerSlot;

    /** The phase after the previous batch. Owned by the apply thread. */
    private StandbyState.Phase phase = StandbyState.Phase.NONE;

    StandbyParts(
            @Nullable Source source,
            MemberState state,
            Replica replica,
            BackgroundJobs background) {
        machine = state.machine.standby();
        FollowContext context =
                new FollowContext(
                        new ReplicaHost(replica),
                        machine,
                        source,
                        state.clock,
                        InstantSource.system(),
                        new SecureRandom()::nextLong,
                        FollowContext.PIECE_BYTES);
        followerSlot = background.newBlockingSlot("following the standby's source");
        BackgroundJobs.Slot barrierSlot = background.newSlot("confirming reads with the source");
        SourceFollower follower = new SourceFollower(context, followerSlot::wake);
        barrier = new SourceReadBarrier(context, barrierSlot::wake);
        replica.standby().connect(follower, barrier);
        followerSlot.start(follower);
        barrierSlot.start(barrier);
    }

    /** Returns null if the member was started without {@code --follow}. */
    static @Nullable Source openSource(ServerConfig config) throws StartupException {
        try {
            return config.source() == null
                    ? null
                    : new EtcdSource(
                            config.source(),
                            config.dataDir().resolve(ServerDirectory.SOURCE_SNAPSHOTS));
        } catch (IOException unusable) {
            throw new StartupException("cannot prepare to follow " + config.source(), unusable);
        }
    }

    /** Called on the apply thread after each batch. */
    void onApplied() {
        barrier.onApplied();
        StandbyState.Phase now = machine.state().phase();
        if (now != phase) {
            phase = now;
            followerSlot.wake();
        }
    }
}

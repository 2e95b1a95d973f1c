package io.jangada.database.internal.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.Commands;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.database.internal.timer.LeaseExpirer.LeaseQuery;
import io.jangada.kv.Command;
import io.jangada.kv.Key;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Put;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Store;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Two members lead in turn over one shared log, on a clock that the test advances. */
class LeaseExpirerTest {
    private static final long QUOTA = 1L << 30;
    private static final long LONG_TTL = 1000;
    private static final long HANDOVER_SECONDS = 1;

    /**
     * The state that both members have applied. A deposed leader's proposals may still reach it.
     */
    private final Store store = Store.inMemory();

    private final List<Command> log = new ArrayList<>();
    private long seconds = 1_000;
    private long lastOwnerToken;
    private CompletableFuture<Duration> atOldSource =
            CompletableFuture.completedFuture(Duration.ZERO);
    private int clusterVersion = ClusterVersion.LATEST;

    /** A member whose proposals and confirmations the test can hold back. */
    private final class FakeMember implements TimerHost {
        private final ArrayDeque<Runnable> graceTasks = new ArrayDeque<>();
        private final LeaseExpirer expirer =
                new LeaseExpirer(
                        this,
                        () -> seconds * 1_000_000_000,
                        () -> ++lastOwnerToken,
                        Runnable::run,
                        graceTasks::add);
        private final ArrayDeque<Runnable> held = new ArrayDeque<>();
        private long term;
        private boolean holdsProposals;
        private boolean rejectsProposals;

        /** Whether proposals time out, although they are held and applied later. */
        private boolean timesOut;

        /** Whether the state machine is stuck, so that {@link #confirmLeadership} waits. */
        private boolean stalled;

        private boolean hasQuorum = true;
        private long confirmationAgeMillis = 1_000;

        @Override
        public long confirmationAgeNanos() {
            return confirmationAgeMillis * 1_000_000;
        }

        @Override
        public CompletableFuture<Duration> leaseLeftAtOldSource(long id) {
            return atOldSource;
        }

        @Override
        public Status status() {
            Standing role = term == 0 ? Standing.FOLLOWER : Standing.LEADER;
            return new Status(new ServerId(1), role, term, null, 1, 0, 6, 6, 6, stalled ? 5 : 6);
        }

        @Override
        public StoreTrust trust() {
            return StoreTrust.TRUSTED;
        }

        @Override
        public int clusterVersion() {
            return clusterVersion;
        }

        @Override
        public Store store() {
            return store;
        }

        @Override
        public void propose(Caller caller, Command command, Consumer<Outcome<Result>> callback) {
            Runnable applied = () -> callback.accept(new Outcome.Applied<>(0, apply(command)));
            if (rejectsProposals) {
                callback.accept(new Outcome.Refused<>(Reason.BUSY));
            } else if (timesOut) {
                held.add(() -> apply(command));
                callback.accept(new Outcome.Refused<>(Reason.TIMED_OUT));
            } else if (holdsProposals) {
                held.add(applied);
            } else {
                applied.run();
            }
        }

        @Override
        public void confirmLeadership(Consumer<Boolean> callback) {
            if (stalled) {
                held.add(() -> confirmLeadershipWithoutApply(callback));
            } else {
                confirmLeadershipWithoutApply(callback);
            }
        }

        @Override
        public void confirmLeadershipWithoutApply(Consumer<Boolean> callback) {
            callback.accept(term != 0 && hasQuorum);
        }

        void stall() {
            stalled = true;
            holdsProposals = true;
        }

        /**
         * Renews leases, lets the grace period pass, and returns the results that have arrived by
         * then.
         */
        List<long @Nullable []> renewPastGrace(long... ids) {
            List<long @Nullable []> results = new ArrayList<>();
            expirer.query(
                    Arrays.stream(ids).mapToObj(id -> new LeaseQuery(true, id)).toList(),
                    results::add);
            while (!graceTasks.isEmpty()) {
                graceTasks.remove().run();
            }
            return results;
        }

        /** Like {@link #becomeLeaderNow}, after an election whose handover has just ended. */
        void becomeLeader(long newTerm) {
            term = newTerm;
            seconds -= HANDOVER_SECONDS;
            expirer.checkOwnership();
            seconds += HANDOVER_SECONDS;
            becomeLeaderNow(newTerm);
        }

        /** Becomes the leader and takes over the leases, which a query triggers. */
        void becomeLeaderNow(long newTerm) {
            term = newTerm;
            expirer.query(List.of(), ignored -> {});
            expirer.tick();
        }

        void release() {
            holdsProposals = false;
            stalled = false;
            while (!held.isEmpty()) {
                held.remove().run();
            }
        }

        /**
         * Sends one query and returns its result, or null if this member does not own the leases.
         */
        @Nullable Long query(boolean renew, long id) {
            List<long @Nullable []> results = new ArrayList<>();
            expirer.query(List.of(new LeaseQuery(renew, id)), results::add);
            assertThat(results).hasSize(1);
            long[] one = results.getFirst();
            return one == null ? null : one[0];
        }

        void tickUntil(long until) {
            while (seconds < until) {
                seconds++;
                expirer.tick();
            }
        }
    }

    private final FakeMember one = new FakeMember();
    private final FakeMember two = new FakeMember();

    private Result apply(Command command) {
        log.add(command);
        return store.apply(command, QUOTA);
    }

    private boolean exists(long lease) {
        return store.lease(lease) != null;
    }

    @Test
    void expiredLeaseIsRevokedWithItsKeys() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        apply(new Put(Key.of("a"), Value.of("1"), 7, false, false, false));
        one.expirer.tick();
        one.tickUntil(1_009);
        assertThat(exists(7)).isTrue();
        assertThat(one.query(false, 7)).isEqualTo(1);
        one.tickUntil(1_010);
        assertThat(exists(7)).isFalse();
        assertThat(store.revision()).isEqualTo(3);
        assertThat(one.query(false, 7)).isEqualTo(LeaseExpirer.GONE);
    }

    @Test
    void leaseThatTheOldSourceKeepsOutlastsALeader() {
        atOldSource = CompletableFuture.completedFuture(Duration.ofSeconds(4));
        apply(new LeaseGrant(7, 10));
        one.becomeLeader(1);
        one.tickUntil(1_031);
        assertThat(one.query(false, 7)).isEqualTo(3);
        one.term = 0;
        two.becomeLeader(2);
        two.tickUntil(1_061);
        assertThat(exists(7)).isTrue();

        atOldSource = CompletableFuture.completedFuture(Duration.ZERO);
        two.tickUntil(1_065);
        assertThat(exists(7)).isFalse();
    }

    @Test
    void lateResponseOfTheOldSourceEndsNoLaterGrant() {
        atOldSource = new CompletableFuture<>();
        apply(new LeaseGrant(7, 10));
        one.becomeLeader(1);
        one.tickUntil(1_011);
        assertThat(one.query(true, 7)).isEqualTo(LeaseExpirer.RETRY);
        apply(new LeaseRevoke(7, 0, 0));
        apply(new LeaseGrant(7, 10));
        one.expirer.tick();

        atOldSource.complete(Duration.ZERO);

        assertThat(exists(7)).isTrue();
    }

    @Test
    void renewalRestoresFullTtl() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.expirer.tick();
        one.tickUntil(1_009);
        assertThat(one.query(true, 7)).isEqualTo(10);
        one.tickUntil(1_018);
        assertThat(exists(7)).isTrue();
        one.tickUntil(1_019);
        assertThat(exists(7)).isFalse();
        assertThat(one.query(true, 7)).isEqualTo(LeaseExpirer.GONE);
    }

    @Test
    void tracksLeasesOnlyAsLeaderWithOwnershipApplied() {
        apply(new LeaseGrant(7, 10));
        one.tickUntil(1_100);
        assertThat(exists(7)).isTrue();
        assertThat(one.query(true, 7)).isNull();
        one.holdsProposals = true;
        one.becomeLeader(1);
        assertThat(one.query(true, 7)).isNull();
        one.release();
        assertThat(one.query(true, 7)).isEqualTo(10);
    }

    @Test
    void writesNothingBeforeFirstLease() {
        one.term = 1;
        one.tickUntil(1_010);
        assertThat(log).isEmpty();
        apply(new LeaseGrant(7, 10));
        one.tickUntil(1_011);
        assertThat(log).last().isInstanceOf(LeaseKeeper.class);
    }

    @Test
    void newLeaderStartsFromLastCheckpoint() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, LONG_TTL));
        one.expirer.tick();
        one.tickUntil(1_550);
        Lease lease = store.lease(7);
        assertThat(lease).isNotNull();
        long checkpointed = lease == null ? 0 : lease.remaining();
        assertThat(checkpointed).isBetween(450L, 550L);

        one.term = 0;
        two.becomeLeader(2);
        two.tickUntil(1_550 + checkpointed - 1);
        assertThat(exists(7)).isTrue();
        two.tickUntil(1_550 + checkpointed);
        assertThat(exists(7)).isFalse();
    }

    /** Otherwise the next leader would expire the lease earlier than its client was promised. */
    @Test
    void renewalWaitsForFullTtlCheckpoint() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, LONG_TTL));
        one.expirer.tick();
        one.tickUntil(1_550);
        one.holdsProposals = true;
        List<long @Nullable []> results = new ArrayList<>();
        one.expirer.query(List.of(new LeaseQuery(true, 7)), results::add);
        assertThat(results).isEmpty();
        one.release();
        assertThat(results).hasSize(1);
        assertThat(store.leases()).containsExactly(new Lease(7, 1, LONG_TTL, LONG_TTL));
        assertThat(log).last().isInstanceOf(LeaseCheckpoint.class);
    }

    /** The first renewal has only proposed the checkpoint, which can still be lost. */
    @Test
    void concurrentRenewalAlsoWaitsForCheckpoint() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, LONG_TTL));
        one.expirer.tick();
        one.tickUntil(1_550);
        one.holdsProposals = true;
        List<long @Nullable []> results = new ArrayList<>();
        one.expirer.query(List.of(new LeaseQuery(true, 7)), results::add);
        one.expirer.query(List.of(new LeaseQuery(true, 7), new LeaseQuery(true, 7)), results::add);
        assertThat(results).isEmpty();
        one.release();
        assertThat(results).hasSize(2).doesNotContainNull();
        assertThat(one.query(true, 7)).isEqualTo(LONG_TTL);
    }

    /** The checkpointed time is safe to promise, because the next leader grants it too. */
    @Test
    void renewalReturnsCheckpointedTimeWhenLogRejectsWrites() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, LONG_TTL));
        one.expirer.tick();
        one.tickUntil(1_550);
        one.rejectsProposals = true;
        List<long @Nullable []> results = new ArrayList<>();
        one.expirer.query(List.of(new LeaseQuery(true, 7), new LeaseQuery(true, 7)), results::add);
        long checkpointed = Objects.requireNonNull(store.lease(7)).remaining();
        assertThat(checkpointed).isBetween(450L, 550L);
        assertThat(results).containsExactly(new long[] {checkpointed, checkpointed});
        one.tickUntil(1_900);
        assertThat(one.query(true, 7)).isEqualTo(checkpointed);
        one.rejectsProposals = false;
        assertThat(one.query(true, 7)).isEqualTo(LONG_TTL);
        assertThat(store.leases()).containsExactly(new Lease(7, 1, LONG_TTL, LONG_TTL));
    }

    /** Like a client that holds a lock, this renews after a third of the remaining time. */
    @Test
    void renewalsKeepLeaseAliveOnFullDisk() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 60));
        one.expirer.tick();
        one.tickUntil(1_015);
        one.rejectsProposals = true;
        long least = Objects.requireNonNull(store.lease(7)).remaining();
        assertThat(least).isLessThan(60);
        for (long now = 1_020; now < 1_400; now += least / 3) {
            one.tickUntil(now);
            assertThat(one.query(true, 7)).as("at %d", now).isEqualTo(least);
        }
    }

    /**
     * The old leader saw the lease expire, but the new one renewed it before the revocation reached
     * the log.
     */
    @Test
    void revocationByDeposedLeaderHasNoEffect() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.expirer.tick();
        one.holdsProposals = true;
        one.tickUntil(1_010);
        assertThat(one.query(true, 7)).isEqualTo(LeaseExpirer.RETRY);
        two.becomeLeader(2);
        assertThat(two.query(true, 7)).isEqualTo(10);
        one.release();
        assertThat(log).last().isInstanceOf(LeaseRevoke.class);
        assertThat(exists(7)).isTrue();
    }

    /**
     * The member did not notice another leader in between, but its fencing token is no longer
     * valid.
     */
    @Test
    void fencedOwnerTakesOverAgainInSameTerm() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.expirer.tick();
        apply(new LeaseKeeper(99));
        one.tickUntil(1_010);
        assertThat(exists(7)).isTrue();
        one.tickUntil(1_013);
        assertThat(one.query(false, 7)).isBetween(6L, 9L);
    }

    @Test
    void regrantedLeaseGetsItsOwnDeadline() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.expirer.tick();
        one.tickUntil(1_009);
        apply(new LeaseRevoke(7, 0));
        apply(new LeaseGrant(7, 10));
        one.tickUntil(1_018);
        assertThat(exists(7)).isTrue();
        one.tickUntil(1_020);
        assertThat(exists(7)).isFalse();
    }

    /** A new lease could be granted under the same ID before such a command reaches the log. */
    @Test
    void proposesNothingForRevokedLease() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        apply(new LeaseGrant(8, LONG_TTL));
        one.expirer.tick();
        apply(new LeaseRevoke(7, 0));
        apply(new LeaseRevoke(8, 0));
        int before = log.size();
        one.tickUntil(1_500);
        assertThat(log).hasSize(before);
    }

    @Test
    void pendingExpiryIsNotRepeatedAgainstTheNextGrant() {
        clusterVersion = 4;
        one.becomeLeader(1);
        one.holdsProposals = true;
        assertGrantAfterExpirySurvives();
    }

    @Test
    void timedOutExpiryIsNotRepeatedAgainstTheNextGrant() {
        clusterVersion = 4;
        one.becomeLeader(1);
        one.timesOut = true;
        assertGrantAfterExpirySurvives();
    }

    /** A client sees the expiry on a follower and grants the ID again, while the leader lags. */
    private void assertGrantAfterExpirySurvives() {
        apply(new LeaseGrant(7, 10));
        one.tickUntil(1_020);
        one.held.remove().run();
        assertThat(exists(7)).isFalse();
        apply(new LeaseGrant(7, LONG_TTL));
        one.timesOut = false;
        one.release();
        one.tickUntil(1_030);
        assertThat(exists(7)).isTrue();
    }

    @Test
    void repeatsTimedOutExpiryThatWasLost() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.timesOut = true;
        one.tickUntil(1_020);
        one.timesOut = false;
        one.tickUntil(1_024);
        assertThat(exists(7)).isFalse();
    }

    @Test
    void expiryInFlightSparesALeaseThatAClientRevokedAndGrantedAgain() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.holdsProposals = true;
        one.tickUntil(1_011);
        apply(new LeaseRevoke(7, 0));
        apply(new LeaseGrant(7, LONG_TTL));
        one.release();
        assertThat(exists(7)).isTrue();
    }

    @Test
    void checkpointInFlightSparesALeaseThatAClientRevokedAndGrantedAgain() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 100));
        one.holdsProposals = true;
        one.tickUntil(1_050);
        assertThat(one.held).isNotEmpty();
        apply(new LeaseRevoke(7, 0));
        apply(new LeaseGrant(7, LONG_TTL));
        one.release();
        assertThat(store.lease(7)).isEqualTo(new Lease(7, 2, LONG_TTL, LONG_TTL));
    }

    @Test
    void proposesOnlyWhatTheLastReleaseReadsAtItsClusterVersion() {
        clusterVersion = 4;
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 100));
        one.tickUntil(1_102);
        assertThat(exists(7)).isFalse();
        assertThat(log)
                .hasAtLeastOneElementOfType(LeaseCheckpoint.class)
                .allMatch(command -> Commands.encode(command, QUOTA).at(0) == 2);
    }

    @Test
    void retriesRejectedRevocation() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.expirer.tick();
        one.rejectsProposals = true;
        one.tickUntil(1_012);
        assertThat(one.query(true, 7)).isEqualTo(LeaseExpirer.RETRY);
        one.rejectsProposals = false;
        one.tickUntil(1_016);
        assertThat(exists(7)).isFalse();
    }

    @Test
    void doesNotTrackLeasesUntilOwnershipIsRecorded() {
        one.rejectsProposals = true;
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.tickUntil(1_020);
        assertThat(one.query(true, 7)).isNull();
        one.rejectsProposals = false;
        one.tickUntil(1_021);
        assertThat(one.query(true, 7)).isEqualTo(10);
    }

    /** It may have been deposed without knowing. */
    @Test
    void leaderWithoutQuorumAcknowledgesNoRenewal() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.expirer.tick();
        one.hasQuorum = false;
        assertThat(one.query(true, 7)).isNull();
    }

    private void grantAndLoseQuorum() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, 10));
        one.hasQuorum = false;
    }

    @Test
    void recentConfirmationServesRenewals() {
        grantAndLoseQuorum();
        one.confirmationAgeMillis = 499;
        assertThat(one.query(true, 7)).isEqualTo(10);
        one.confirmationAgeMillis = 500;
        assertThat(one.query(true, 7)).isNull();
    }

    /** A successor may have revoked the lease, and one that runs 0.8.0 adds no time to it. */
    @Test
    void timeToLiveAndOldClustersNeedAConfirmationThatRulesOutASuccessor() {
        grantAndLoseQuorum();
        one.confirmationAgeMillis = 25;
        assertThat(one.query(false, 7)).isNull();
        clusterVersion = 4;
        assertThat(one.query(true, 7)).isNull();
        one.confirmationAgeMillis = 24;
        assertThat(one.query(false, 7)).isEqualTo(10);
        assertThat(one.query(true, 7)).isEqualTo(10);
    }

    @Test
    void recentConfirmationCallsNoLeaseGone() {
        grantAndLoseQuorum();
        one.confirmationAgeMillis = 0;
        apply(new LeaseRevoke(7, 0));
        assertThat(one.query(false, 7)).isNull();
        assertThat(one.query(true, 8)).isNull();
    }

    @Test
    void recentConfirmationDoesNotReplaceTheCheckpointOfARenewal() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, LONG_TTL));
        one.tickUntil(1_550);
        one.confirmationAgeMillis = 0;
        assertThat(one.query(true, 7)).isEqualTo(LONG_TTL);
        assertThat(store.leases()).containsExactly(new Lease(7, 1, LONG_TTL, LONG_TTL));
    }

    /** The predecessor's last renewal may come after the one at the new leader. */
    @Test
    void renewalKeepsTheTimeThatANewLeaderHasAdded() {
        apply(new LeaseGrant(7, 10));
        two.becomeLeaderNow(2);
        apply(new LeaseGrant(8, 10));
        assertThat(two.query(true, 7)).isEqualTo(10);
        assertThat(two.query(false, 7)).isEqualTo(10);
        two.tickUntil(1_010);
        assertThat(store.leases()).hasSize(2);
        two.tickUntil(1_010 + HANDOVER_SECONDS);
        assertThat(store.leases()).isEmpty();
    }

    /** Its old state is stale, because another leader has checkpointed less time in between. */
    @Test
    void reelectedLeaderDiscardsItsOldState() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, LONG_TTL));
        one.expirer.tick();
        one.term = 0;
        two.becomeLeader(2);
        two.tickUntil(1_550);
        two.term = 0;
        one.term = 3;
        assertThat(one.query(true, 7)).isNull();
        assertThat(one.query(true, 7)).isEqualTo(LONG_TTL);
        assertThat(store.leases()).containsExactly(new Lease(7, 1, LONG_TTL, LONG_TTL));
    }

    private void grantAndStall(long ttl) {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, ttl));
        one.expirer.tick();
        one.stall();
    }

    @Test
    void renewalExtendsTheLeaseWhenItArrives() {
        grantAndStall(3);
        for (long now = 1_002; now < 1_020; now += 2) {
            one.tickUntil(now);
            one.expirer.query(List.of(new LeaseQuery(true, 7)), ignored -> {});
        }
        one.release();
        assertThat(exists(7)).isTrue();
    }

    @Test
    void renewalIsAcknowledgedOnceWhileStateMachineIsStuck() {
        grantAndStall(3);
        List<long @Nullable []> results = one.renewPastGrace(7);
        assertThat(results).containsExactly(new long[] {3});
        one.release();
        assertThat(results).hasSize(1);
    }

    @Test
    void stuckLeaderWithoutQuorumAcknowledgesNoRenewal() {
        grantAndStall(3);
        one.hasQuorum = false;
        assertThat(one.renewPastGrace(7)).hasSize(1).containsOnlyNulls();
    }

    /** A follower may have applied and acknowledged its grant. */
    @Test
    void stuckLeaderDoesNotCallAnUnknownLeaseGone() {
        grantAndStall(3);
        assertThat(one.renewPastGrace(7, 8)).containsExactly(new long[] {3, LeaseExpirer.RETRY});
        List<long @Nullable []> results = one.renewPastGrace(8, 9);
        assertThat(results).isEmpty();
        apply(new LeaseGrant(8, 5));
        one.release();
        assertThat(results).containsExactly(new long[] {5, LeaseExpirer.GONE});
    }

    @Test
    void stuckLeaderPromisesNoMoreThanTheLogSays() {
        one.becomeLeader(1);
        apply(new LeaseGrant(7, LONG_TTL));
        one.expirer.tick();
        one.tickUntil(1_550);
        one.stall();
        long checkpointed = Objects.requireNonNull(store.lease(7)).remaining();
        assertThat(checkpointed).isLessThan(LONG_TTL);
        assertThat(one.renewPastGrace(7)).containsExactly(new long[] {checkpointed});
    }

    @Test
    void leaseWithoutRenewalsEndsAlthoughTheStateMachineWasStuck() {
        grantAndStall(3);
        one.tickUntil(1_003);
        one.release();
        assertThat(exists(7)).isFalse();
    }

    @Test
    void timeDoesNotRunBeforeTheGrantIsAcknowledged() {
        one.becomeLeader(1);
        one.stall();
        apply(new LeaseGrant(7, 3));
        one.tickUntil(1_010);
        one.release();
        one.tickUntil(1_012);
        assertThat(exists(7)).isTrue();
        one.tickUntil(1_013);
        assertThat(exists(7)).isFalse();
    }

    @Test
    void newLeaderEndsNoLeaseWhileItsStateMachineIsStuck() {
        grantAndStall(3);
        one.term = 0;
        two.stall();
        two.becomeLeader(2);
        two.tickUntil(1_020);
        two.release();
        assertThat(two.query(true, 7)).isEqualTo(3);
    }

    @Test
    void revokesBatchAfterBatchWithoutWaitingForATick() {
        one.becomeLeader(1);
        for (int id = 1; id <= 3_500; id++) {
            apply(new LeaseGrant(id, 10));
        }
        one.expirer.tick();
        one.holdsProposals = true;
        one.tickUntil(1_011);
        assertThat(one.held).hasSize(1_000);
        for (int i = 0; i < 500; i++) {
            one.held.remove().run();
        }
        assertThat(one.held).hasSize(1_000);
        one.release();
        assertThat(store.leases()).isEmpty();
    }

    @Test
    void repeatsARejectedCheckpointAtTheNextTick() {
        apply(new LeaseGrant(7, LONG_TTL));
        one.becomeLeader(1);
        one.rejectsProposals = true;
        one.tickUntil(1_150);
        one.rejectsProposals = false;
        one.tickUntil(1_151);
        assertThat(store.leases()).containsExactly(new Lease(7, 1, LONG_TTL, 850));
    }

    @Test
    void checkpointsOnTimeAfterASlowRenewal() {
        apply(new LeaseGrant(7, LONG_TTL));
        one.becomeLeader(1);
        one.tickUntil(1_590);
        one.holdsProposals = true;
        one.renewPastGrace(7);
        one.tickUntil(1_620);
        one.release();
        one.tickUntil(1_691);
        assertThat(store.leases()).containsExactly(new Lease(7, 1, LONG_TTL, 900));
    }

    @Test
    void forgetsRevokedLeasesLongBeforeTheyAreDue() {
        apply(new LeaseGrant(7, LONG_TTL));
        one.becomeLeader(1);
        apply(new LeaseRevoke(7, 0));
        apply(new LeaseGrant(8, 1));
        one.tickUntil(1_005);
        assertThat(one.expirer.needsTick()).isFalse();
    }
}

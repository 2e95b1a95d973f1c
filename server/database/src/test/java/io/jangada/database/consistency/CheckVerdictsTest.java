package io.jangada.database.consistency;

import static io.jangada.database.consistency.CheckedMember.SELF;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.consistency.CheckCommand.Disarm;
import io.jangada.database.consistency.CheckCommand.Report;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;

/** Tests what a member concludes about its store from the hashes of a check. */
class CheckVerdictsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final CheckPolicy ON_REQUEST =
            new CheckPolicy(Duration.ZERO, Duration.ZERO, false, TIMEOUT, 1 << 20);
    private static final StateHash OTHER = new StateHash(7, 0, 42);

    private CheckedMember member = new CheckedMember(ON_REQUEST, 0);

    @Test
    void memberThatAMajorityOutvotesRaisesTheAlarmAndIsRebuiltOnce() {
        Report own = member.check();

        member.receive(own.checkIndex(), OTHER, 2, 3);
        member.advance(TIMEOUT);

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.OUTVOTED);
        assertThat(member.checker.alarms()).containsExactly(SELF);
        assertThat(member.savedAlarm).isEqualTo(own.checkIndex());
        assertThat(member.rebuilds).hasSize(1);
    }

    @Test
    void rebuildIsRetriedUntilTheHostStartsIt() {
        member.canRebuild = false;
        member.receive(member.check().checkIndex(), OTHER, 2, 3);

        member.canRebuild = true;
        member.settle();

        assertThat(member.rebuilds).hasSize(1);
    }

    @Test
    void healthyMemberKeepsServingWhenTheWrongOneReportsFirst() {
        Report own = member.check();

        member.receive(own.checkIndex(), OTHER, 2);
        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
        member.receive(own.checkIndex(), own.hash(), 3);

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
        assertThat(member.checker.alarms()).containsExactly(new ServerId(2));
    }

    @Test
    void halfOfTheVotersRaisesTheAlarmButRebuildsNothing() {
        member.members = new Members(ids(1, 2, 3, 4), ids(), ids());
        Report own = member.check();

        member.receive(own.checkIndex(), OTHER, 2, 3);
        member.receive(own.checkIndex(), own.hash(), 4);

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.DISPUTED);
        assertThat(member.rebuilds).isEmpty();
    }

    @Test
    void jointConfigurationNeedsAMajorityOfBothHalves() {
        member.members = new Members(ids(1, 2, 3), ids(1, 4, 5), ids());
        Report own = member.check();

        member.receive(own.checkIndex(), OTHER, 2, 3, 4);
        assertThat(member.rebuilds).isEmpty();
        member.receive(own.checkIndex(), OTHER, 5);

        assertThat(member.rebuilds).hasSize(1);
    }

    @Test
    void learnersThatDifferRaiseNoAlarmOnAVoter() {
        member.members = new Members(ids(1, 2, 3), ids(), ids(4, 5));
        Report own = member.check();

        member.receive(own.checkIndex(), OTHER, 4, 5);
        member.advance(TIMEOUT);

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
    }

    @Test
    void lateHashEndsADispute() {
        Report own = member.check();
        member.receive(own.checkIndex(), OTHER, 2);
        member.advance(TIMEOUT);
        assertThat(member.checker.trust()).isEqualTo(StoreTrust.DISPUTED);

        member.receive(own.checkIndex(), own.hash(), 3);

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
        assertThat(member.savedAlarm).isZero();
    }

    @Test
    void ownReportInTheLogDoesNotReplaceTheComputedHash() {
        Report own = member.check();

        member.receive(own.checkIndex(), OTHER, SELF.value());
        member.receive(own.checkIndex(), own.hash(), 2, 3);

        assertThat(member.checker.alarms()).isEmpty();
    }

    @Test
    void hashFromBeforeARestoreIsDiscarded() {
        Report own = member.check();

        member.checker.restored();
        member.receive(own.checkIndex(), OTHER, 2, 3);

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
        assertThat(member.rebuilds).isEmpty();
    }

    @Test
    void replayedEntriesDoNotClearALaterAlarm() {
        member = new CheckedMember(ON_REQUEST, 100);
        Report own = member.check();

        member.receive(own.checkIndex(), own.hash(), 2, 3);
        member.apply(new Disarm(0));
        member.settle();

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.SUSPECT);
        assertThat(member.savedAlarm).isEqualTo(100);
    }

    @Test
    void disarmClearsOnlyTheAlarmOfTheMemberThatItNames() {
        member.receive(member.check().checkIndex(), OTHER, 2);
        member.advance(TIMEOUT);

        member.apply(new Disarm(2));
        member.settle();
        assertThat(member.checker.alarms()).containsExactly(SELF);
        member.apply(new Disarm(SELF.value()));
        member.settle();

        assertThat(member.checker.alarms()).isEmpty();
        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
    }

    @Test
    void reportsForAllButTheLatestChecksAreIgnored() {
        Report oldest = member.check();
        member.advance(TIMEOUT);
        Report kept = member.check();
        for (int i = 1; i < ConsistencyChecker.ROUNDS_MAX; i++) {
            member.check();
        }

        member.receive(oldest.checkIndex(), OTHER, 2, 3);
        assertThat(member.rebuilds).isEmpty();
        member.receive(kept.checkIndex(), OTHER, 2, 3);

        assertThat(member.rebuilds).hasSize(1);
    }

    @Test
    void disputeIsFoundAlthoughChecksAreMoreFrequentThanTheTimeout() {
        for (int i = 0; i < 3 * ConsistencyChecker.ROUNDS_MAX; i++) {
            member.receive(member.check().checkIndex(), OTHER, 2);
            member.advance(TIMEOUT.dividedBy(2L * ConsistencyChecker.ROUNDS_MAX));
        }

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.DISPUTED);
    }

    @Test
    void disarmDoesNotCancelAPostponedRebuild() {
        member.canRebuild = false;
        member.receive(member.check().checkIndex(), OTHER, 2, 3);

        member.apply(new Disarm(0));
        member.canRebuild = true;
        member.settle();

        assertThat(member.checker.hasAlarm()).isTrue();
        assertThat(member.rebuilds).hasSize(1);
    }

    @Test
    void restoreForgetsTheAlarmsOfPeers() {
        Report own = member.check();
        member.receive(own.checkIndex(), OTHER, 2);
        member.receive(own.checkIndex(), own.hash(), 3);

        member.checker.restored();
        member.settle();

        assertThat(member.checker.alarms()).isEmpty();
    }

    private static SortedSet<ServerId> ids(long... values) {
        return new TreeSet<>(Arrays.stream(values).mapToObj(ServerId::new).toList());
    }
}

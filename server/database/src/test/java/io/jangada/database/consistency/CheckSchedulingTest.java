package io.jangada.database.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.consistency.CheckCommand.Report;
import io.jangada.database.consistency.CheckCommand.Request;
import io.jangada.kv.Compact;
import io.jangada.raft.Members;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Tests when a member requests a check, and how fast it hashes. */
class CheckSchedulingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int BYTES_PER_SECOND = 1 << 20;

    @Test
    void onlyTheLeaderRequestsPeriodicChecks() {
        CheckedMember member = member(MINUTE, Duration.ZERO, false);
        member.advance(MINUTE);
        assertThat(member.requests()).isEmpty();

        member.leader = true;
        member.settle();
        member.advance(MINUTE.minusSeconds(1));
        assertThat(member.requests()).containsExactly(new Request(false));
        member.advance(Duration.ofSeconds(1));

        assertThat(member.requests()).hasSize(2);
    }

    @Test
    void compactionCheckWaitsForACompaction() {
        CheckedMember member = member(Duration.ZERO, MINUTE, false);
        member.leader = true;
        member.put("key", "value");
        member.check();
        member.advance(MINUTE);
        assertThat(member.requests()).isEmpty();

        member.write(new Compact(2));
        member.settle();

        assertThat(member.requests()).hasSize(1);
    }

    @Test
    void startCheckIsRequestedAfterCatchingUpAndEndsWithAMajority() {
        CheckedMember member = member(Duration.ZERO, Duration.ZERO, true);
        member.caughtUp = false;
        member.advance(MINUTE);
        assertThat(member.requests()).isEmpty();

        member.caughtUp = true;
        member.settle();
        assertThat(member.requests()).containsExactly(new Request(true));
        Report own = member.check();
        assertThat(member.checker.trust()).isEqualTo(StoreTrust.UNCHECKED);
        member.receive(own.checkIndex(), own.hash(), 2);

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
        assertThat(member.skippedStartChecks).isZero();
    }

    @Test
    void startCheckWithoutOtherHashesIsRepeatedOnceAndThenSkipped() {
        CheckedMember member = member(Duration.ZERO, Duration.ZERO, true);
        member.settle();
        member.check();

        member.advance(TIMEOUT);
        assertThat(member.requests()).hasSize(2);
        member.advance(TIMEOUT);

        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
        assertThat(member.skippedStartChecks).isOne();
    }

    @Test
    void singleMemberChecksNothing() {
        CheckedMember member = member(MINUTE, Duration.ZERO, true);
        member.members = Members.of(CheckedMember.SELF);
        member.leader = true;

        member.advance(MINUTE);

        assertThat(member.proposals).isEmpty();
        assertThat(member.checker.trust()).isEqualTo(StoreTrust.TRUSTED);
    }

    @Test
    void periodicCheckHashesAtTheConfiguredRateUntilAMemberWaitsForIt() {
        CheckedMember member = member(Duration.ZERO, Duration.ZERO, false);
        for (int i = 0; i < 80; i++) {
            member.put("key" + i, "x".repeat(BYTES_PER_SECOND / 8));
        }
        long index = member.apply(new Request(false));

        for (int i = 0; i < 800; i++) {
            member.advance(Duration.ofMillis(10));
        }
        assertThat(member.reports()).as("reports after 8 of 10 seconds").isEmpty();
        member.apply(new Request(true));
        member.settle();

        assertThat(member.reports()).extracting(Report::checkIndex).containsExactly(index);
    }

    @Test
    void memberThatServesNothingHashesAPeriodicCheckAtFullSpeed() {
        CheckedMember member = member(Duration.ZERO, Duration.ZERO, true);
        member.put("key", "x".repeat(BYTES_PER_SECOND));
        member.caughtUp = false;

        member.apply(new Request(false));
        member.settle();

        assertThat(member.reports()).hasSize(1);
    }

    private static CheckedMember member(Duration interval, Duration compaction, boolean atStart) {
        return new CheckedMember(
                new CheckPolicy(interval, compaction, atStart, TIMEOUT, BYTES_PER_SECOND), 0);
    }
}

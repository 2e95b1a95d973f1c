package io.jangada.client.internal.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.internal.retry.Decision.Again;
import io.jangada.client.internal.retry.Decision.GiveUp;
import io.jangada.client.internal.retry.Decision.Outcome;
import io.jangada.client.internal.retry.SessionWrite.Step;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;

/** Tests each rule of {@link SessionWrite} and its {@link SessionPool} in virtual time. */
final class SessionWriteTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long IDLE_TIMEOUT = 300 * SECOND;
    private static final int WINDOW = 3;
    private static final GiveUp FAILED = new GiveUp(Outcome.FAILED);
    private static final GiveUp UNKNOWN = new GiveUp(Outcome.UNKNOWN);

    private final SessionPool<String> pool = new SessionPool<>(3, 2);

    /** The clock wraps during the tests. */
    private long now = Long.MAX_VALUE - SECOND / 2;

    private SessionWrite<String> write() {
        return pool.newWrite(Retry.STANDARD, SessionWrite.ABANDONED_BYTES_MAX);
    }

    private void open(String id) {
        pool.endpointChecked(0, true, now);
        pool.opened(id, WINDOW, IDLE_TIMEOUT, now);
    }

    private SessionWrite<String> sent() {
        SessionWrite<String> write = write();
        assertThat(write.next(0, now)).isEqualTo(Step.SEND_IN_SESSION);
        return write;
    }

    private SessionWrite<String> sentWithUnknownOutcome() {
        open("a");
        SessionWrite<String> write = sent();
        assertThat(decide(write, Failure.UNAVAILABLE)).isEqualTo(new Again(0));
        return write;
    }

    private Decision decide(SessionWrite<String> write, Failure failure) {
        return write.decide(failure, 1, now, now + 5 * SECOND, 0.5);
    }

    private static String headers(SessionWrite<String> write) {
        return write.session() + " " + write.sequence() + " " + write.firstIncomplete();
    }

    @Test
    void firstWriteChecksEndpointAndOpensSession() {
        SessionWrite<String> write = write();
        assertThat(write.next(0, now)).isEqualTo(Step.CHECK_ENDPOINT);
        pool.endpointChecked(0, true, now);
        assertThat(write.next(0, now)).isEqualTo(Step.OPEN_SESSION);
        assertThat(write().next(0, now)).as("a concurrent write").isEqualTo(Step.OPEN_SESSION);
        pool.opened("a", WINDOW, IDLE_TIMEOUT, now);
        assertThat(write.next(0, now)).isEqualTo(Step.SEND_IN_SESSION);
        assertThat(headers(write)).isEqualTo("a 1 1");
    }

    @Test
    void firstIncompleteIsLowestSequenceStillInUse() {
        open("a");
        SessionWrite<String> first = sent();
        SessionWrite<String> second = sent();
        SessionWrite<String> third = sent();
        second.complete();
        assertThat(headers(third)).isEqualTo("a 3 1");
        first.complete();
        assertThat(headers(third)).isEqualTo("a 3 3");
        third.complete();
        assertThat(headers(sent())).isEqualTo("a 4 4");
    }

    @Test
    void fullWindowOpensAnotherSessionAndThenDoesWithout() {
        open("a");
        SessionWrite<String> stuck = sent();
        sent().complete();
        sent().complete();
        assertThat(write().next(0, now)).isEqualTo(Step.OPEN_SESSION);
        open("b");
        assertThat(List.of(headers(sent()), headers(sent()), headers(sent())))
                .containsExactly("b 1 1", "b 2 1", "b 3 1");
        assertThat(write().next(0, now)).isEqualTo(Step.SEND_WITHOUT_SESSION);
        stuck.complete();
        assertThat(headers(sent())).isEqualTo("a 4 4");
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_SENT", "UNAVAILABLE", "SLOW"})
    void retryKeepsSequenceNumber(Failure failure) {
        open("a");
        SessionWrite<String> write = sent();
        assertThat(decide(write, failure)).isEqualTo(new Again(0));
        assertThat(write.mayHaveBeenApplied()).isEqualTo(failure != Failure.NOT_SENT);
        assertThat(write.next(0, now)).isEqualTo(Step.SEND_IN_SESSION);
        assertThat(headers(write)).isEqualTo("a 1 1");
    }

    @Test
    void writeInSessionIsNeverSentToEndpointThatIgnoresIt() {
        SessionWrite<String> write = sentWithUnknownOutcome();
        assertThat(write.route(1, now)).isEqualTo(1);
        assertThat(write.next(1, now)).isEqualTo(Step.CHECK_ENDPOINT);
        pool.endpointChecked(1, false, now);
        pool.endpointChecked(2, false, now);
        assertThat(write.next(1, now)).isEqualTo(Step.SKIP_ENDPOINT);
        assertThat(write.route(1, now)).isZero();
        assertThat(write().route(1, now)).as("a new write").isEqualTo(1);
    }

    @Test
    void newConnectionIsCheckedAgain() {
        SessionWrite<String> write = sentWithUnknownOutcome();
        pool.endpointChecked(1, false, now);
        pool.endpointDisconnected(0);
        pool.endpointDisconnected(1);
        assertThat(write.next(0, now)).isEqualTo(Step.CHECK_ENDPOINT);
        assertThat(write.next(1, now)).isEqualTo(Step.CHECK_ENDPOINT);
    }

    @Test
    void writeWithoutSessionNeverJoinsOneAndIsNotRetriedOnceSent() {
        open("a");
        pool.endpointChecked(1, false, now);
        SessionWrite<String> write = write();
        assertThat(write.next(1, now)).isEqualTo(Step.SEND_WITHOUT_SESSION);
        assertThat(decide(write, Failure.NOT_SENT)).isEqualTo(new Again(0));
        assertThat(write.next(0, now)).isEqualTo(Step.SEND_WITHOUT_SESSION);
        assertThat(decide(write, Failure.UNAVAILABLE)).isEqualTo(UNKNOWN);
        assertThatThrownBy(write::sequence).hasMessage("the write has no session");
    }

    @Test
    void onlyWriteInSessionAbandonsSlowServer() {
        open("a");
        assertThat(sent().attemptNanos(0, now, now + 5 * SECOND)).isEqualTo(2 * SECOND);
        pool.endpointChecked(1, false, now);
        SessionWrite<String> write = write();
        write.next(1, now);
        assertThat(write.attemptNanos(0, now, now + 5 * SECOND)).isEqualTo(5 * SECOND);
    }

    @Test
    void largeWriteWaitsForSlowServerButSurvivesItsFailure() {
        open("a");
        SessionWrite<String> write =
                pool.newWrite(Retry.STANDARD, SessionWrite.ABANDONED_BYTES_MAX + 1);
        assertThat(write.next(0, now)).isEqualTo(Step.SEND_IN_SESSION);
        assertThat(write.attemptNanos(0, now, now + 5 * SECOND)).isEqualTo(5 * SECOND);
        assertThat(decide(write, Failure.UNAVAILABLE)).isEqualTo(new Again(0));
    }

    @Test
    void rejectionOfFirstAttemptIsDefinite() {
        open("a");
        SessionWrite<String> write = sent();
        assertThat(decide(write, write.classifyBusy())).isEqualTo(FAILED);
    }

    @Test
    void laterFailureDoesNotResolveUnknownOutcome() {
        SessionWrite<String> write = sentWithUnknownOutcome();
        assertThat(decide(write, write.classifyBusy())).isEqualTo(new Again(0));
        assertThat(decide(write, Failure.REFUSED)).isEqualTo(UNKNOWN);
        assertThat(write.decide(Failure.NOT_SENT, 2, now, now, 0.5)).isEqualTo(UNKNOWN);
    }

    @Test
    void unreadableResponseLeavesOutcomeUnknown() {
        open("a");
        assertThat(decide(sent(), Failure.BROKEN)).isEqualTo(UNKNOWN);
    }

    @Test
    void recordedRejectionIsDefiniteAndEndsItsSequenceNumber() {
        SessionWrite<String> write = sentWithUnknownOutcome();
        write.onRecordedRejection();
        assertThat(decide(write, Failure.REFUSED)).isEqualTo(FAILED);
        assertThat(write.next(0, now)).isEqualTo(Step.SEND_IN_SESSION);
        assertThat(headers(write)).isEqualTo("a 2 2");
    }

    @Test
    void expiryBeforeAnyEffectMovesWriteToNewSessionOnce() {
        open("a");
        SessionWrite<String> write = sent();
        assertThat(write.onSessionExpired()).isTrue();
        assertThat(write.next(0, now)).isEqualTo(Step.OPEN_SESSION);
        open("b");
        assertThat(write.next(0, now)).isEqualTo(Step.SEND_IN_SESSION);
        assertThat(headers(write)).isEqualTo("b 1 1");
        assertThat(write.onSessionExpired()).isTrue();
        assertThat(write.next(0, now)).isEqualTo(Step.SEND_WITHOUT_SESSION);
    }

    @Test
    void expiryAfterUnknownOutcomeEndsWrite() {
        SessionWrite<String> write = sentWithUnknownOutcome();
        assertThat(write.onSessionExpired()).isFalse();
        assertThat(decide(write, Failure.REFUSED)).isEqualTo(UNKNOWN);
        assertThat(write().next(0, now)).as("a new write").isEqualTo(Step.OPEN_SESSION);
    }

    @Test
    void abandonsSessionAfterHalfItsIdleTimeout() {
        open("a");
        for (int i = 0; i < 3; i++) {
            now += IDLE_TIMEOUT / 2;
            sent().complete();
        }
        now += IDLE_TIMEOUT / 2 + 1;
        assertThat(write().next(0, now)).isEqualTo(Step.OPEN_SESSION);
    }

    @Test
    void oneWriteRechecksUnsupportedEndpointAfterGrowingPauses() {
        List<Integer> checks = new ArrayList<>();
        for (int second = 0; second < 100; second++, now += SECOND) {
            if (write().next(0, now) == Step.CHECK_ENDPOINT) {
                checks.add(second);
                assertThat(write().next(0, now))
                        .isEqualTo(second == 0 ? Step.CHECK_ENDPOINT : Step.SEND_WITHOUT_SESSION);
                pool.endpointChecked(0, false, now);
            }
        }
        assertThat(checks).containsExactly(0, 1, 3, 7, 15, 31, 63, 95);
    }

    @Test
    void triesToOpenAgainAfterRefusal() {
        pool.endpointChecked(0, true, now);
        pool.openRefused(now);
        assertThat(write().next(0, now + SECOND - 1)).isEqualTo(Step.SEND_WITHOUT_SESSION);
        assertThat(write().next(0, now + SECOND)).isEqualTo(Step.OPEN_SESSION);
    }

    @Test
    void closeReturnsSessionsAndOpensNoMore() {
        open("a");
        open("b");
        assertThat(pool.close()).containsExactly("a", "b");
        open("late");
        assertThat(write().next(0, now)).isEqualTo(Step.SEND_WITHOUT_SESSION);
        assertThat(pool.close()).isEmpty();
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> new SessionPool<String>(0, 1)).hasMessageContaining("0 and 1");
        assertThatThrownBy(() -> pool.opened("a", 0, 1, now)).hasMessageContaining("0 and 1");
    }
}

package io.jangada.node.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;

/** Times are in milliseconds here, and a measurement window is 100 ms. */
class AdaptiveProposalLimitTest {
    private static final int LIMIT_MAX = 10_000;
    private static final long WAIT_MAX = 800;

    private static final long BATCH_BYTES = 1 << 20;
    private static final long BACKLOG_END = 1_000;

    private final AdaptiveProposalLimit adaptiveLimit =
            new AdaptiveProposalLimit(LIMIT_MAX, WAIT_MAX, BATCH_BYTES);
    private long now;
    private long completed;

    @Test
    void staysAtMaximumWithoutQueueing() {
        for (int i = 0; i < 50; i++) {
            assertThat(update(100, 500, 499)).isEqualTo(LIMIT_MAX);
        }
    }

    @Test
    void limitsQueueByThroughput() {
        update(0, 0, 0);

        // 200 in 100 ms is 1,600 in 800 ms.
        assertThat(update(100, 200, 5_000)).isEqualTo(1_600);
    }

    @Test
    void followsObservedThroughput() {
        update(0, 0, 0);
        update(100, 200, 5_000);

        for (int i = 0; i < 20; i++) {
            update(100, 400, 5_000);
        }

        assertThat(update(100, 400, 5_000)).isBetween(3_100, 3_200);
    }

    @Test
    void ignoresIdleTime() {
        for (int i = 0; i < 8; i++) {
            assertThat(update(100, 0, 0)).isEqualTo(LIMIT_MAX);
        }

        assertThat(update(100, 200, 5_000)).isEqualTo(1_600);
    }

    @Test
    void oneSlowWindowLowersLimitByAtMostAQuarter() {
        update(0, 0, 0);
        update(100, 200, 5_000);

        assertThat(update(100, 1, 5_000)).isBetween(1_200, 1_210);
    }

    @Test
    void raisesLimitStepwiseWhenQueueDrains() {
        update(0, 0, 0);
        update(100, 200, 5_000);

        assertThat(update(100, 200, 10)).isEqualTo(3_200);
        assertThat(update(100, 200, 10)).isEqualTo(6_400);
        assertThat(update(100, 200, 10)).isEqualTo(LIMIT_MAX);
    }

    @Test
    void keepsMinimumLimitWhileTheStateMachineKeepsUp() {
        update(0, 0, 0);

        for (int i = 0; i < 100; i++) {
            adaptiveLimit.observeApplier(now, i + 1, i);
            assertThat(update(100, 1, 5_000)).isEqualTo(AdaptiveProposalLimit.LIMIT_MIN);
        }
    }

    @Test
    void lastingApplyBacklogLiftsTheMinimum() {
        assertThat(applySlowly(31)).isEqualTo(AdaptiveProposalLimit.LIMIT_MIN);

        // 5 in 100 ms is 40 in 800 ms.
        assertThat(applySlowly(1)).isEqualTo(40);
    }

    @Test
    void minimumReturnsAsSoonAsTheBacklogIsApplied() {
        applySlowly(32);

        adaptiveLimit.observeApplier(now, BACKLOG_END, BACKLOG_END);

        assertThat(update(1, 0, 0)).isEqualTo(AdaptiveProposalLimit.LIMIT_MIN);
    }

    @Test
    void stallBehindAnApplyBacklogDoesNotRaiseTheLimit() {
        applySlowly(32);
        update(2_000, 0, 1_000);

        assertThat(update(100, 1, 1_000)).isEqualTo(40);
    }

    /** Applies five entries of a long backlog in each window, and returns the limit. */
    private int applySlowly(int windows) {
        adaptiveLimit.observeApplier(now, BACKLOG_END, completed);
        int limit = update(0, 0, 1_000);
        for (int i = 0; i < windows; i++) {
            adaptiveLimit.observeApplier(now + 100, BACKLOG_END, completed + 5);
            limit = update(100, 5, 1_000);
        }
        return limit;
    }

    @Test
    void minimumLimitForLargeCommandsIsOneBatch() {
        update(0, 0, 0);

        assertThat(update(100, 1, 5_000, BATCH_BYTES / 150)).isEqualTo(150);
        assertThat(update(100, 1, 5_000, BATCH_BYTES))
                .isEqualTo(AdaptiveProposalLimit.LIMIT_MIN_FOR_LARGE_COMMANDS);
    }

    @Test
    void ignoresStallWithoutCompletions() {
        update(0, 0, 0);
        update(100, 200, 5_000);
        for (int i = 0; i < 30; i++) {
            assertThat(update(100, 0, 5_000)).isEqualTo(1_600);
        }

        assertThat(update(100, 1, 5_000)).as("raised, as without a queue").isEqualTo(3_200);
        assertThat(update(100, 200, 5_000)).isEqualTo(1_600);
    }

    @Test
    void measuresFsyncsLongerThanOneWindowInFull() {
        update(0, 0, 0);
        for (int i = 0; i < 20; i++) {
            update(100, 0, 5_000);
            update(100, 0, 5_000);
            update(100, 0, 5_000);
            update(100, 800, 5_000);
        }

        // 800 in 400 ms.
        assertThat(update(50, 0, 5_000)).isEqualTo(1_600);
    }

    /**
     * Offers ten times the capacity for a minute. No admitted proposal may exceed the maximum wait.
     */
    @Test
    void admittedProposalsCompleteInTimeUnderOverload() {
        ArrayDeque<Long> queue = new ArrayDeque<>();
        int limit = LIMIT_MAX;
        long worst = 0;
        long served = 0;
        for (now = 1; now <= 60_000; now++) {
            for (int i = 0; i < 20; i++) {
                if (queue.size() < limit) {
                    queue.add(now);
                }
            }
            for (int i = 0; i < 2 && !queue.isEmpty(); i++) {
                long waited = now - queue.remove();
                served++;
                worst = now > 5_000 ? Math.max(worst, waited) : worst;
            }
            if (now % 50 == 0) {
                limit = adaptiveLimit.update(now, served, queue.size(), queue.size());
            }
        }

        assertThat(worst).isLessThanOrEqualTo(WAIT_MAX);
        assertThat(served).as("never idle").isEqualTo(120_000);
    }

    /** A hundred proposals arrive every 100 ms, and each completes one second later. */
    @Test
    void rejectsNothingWhenFsyncExceedsMaximumWait() {
        for (int i = 0; i < 100; i++) {
            int pending = Math.min(1_000, 100 * i);
            int limit = update(100, i < 10 ? 0 : 100, pending);
            assertThat(limit).isGreaterThan(pending);
        }
    }

    /**
     * Two thousand clients each wait for their result. An fsync covers all proposals that were
     * pending when it began.
     */
    @ParameterizedTest
    @ValueSource(ints = {200, 700, 1_000, 3_000})
    void growsBatchesUnderSlowFsyncsUntilNothingIsRejected(int fsyncMillis) {
        long size = BATCH_BYTES / 100;
        update(0, 0, 0);
        update(100, 20, 2_000, size);
        int limit = update(100, 20, 2_000, size);
        assertThat(limit).isLessThan(200);

        for (int fsync = 0; fsync < 40; fsync++) {
            int batch = Math.min(limit, 2_000);
            for (int passed = 100; passed < fsyncMillis; passed += 100) {
                update(100, 0, batch, size);
            }
            limit = update(100, batch, batch, size);
        }

        assertThat(limit).isGreaterThanOrEqualTo(2_000);
    }

    private int update(long elapsed, long more, int pending) {
        return update(elapsed, more, pending, 1);
    }

    private int update(long elapsed, long more, int pending, long size) {
        now += elapsed;
        completed += more;
        return adaptiveLimit.update(now, completed, pending, pending * size);
    }
}

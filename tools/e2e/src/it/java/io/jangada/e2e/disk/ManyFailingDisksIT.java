package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.membership.JoinCrashScenario;
import io.jangada.e2e.membership.SyscallStep;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.Strace;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Fails each write and each fsync once: those of a joining member, and the first ones of the
 * write-ahead log under load. Only two of three members run during the latter, so every
 * acknowledgement needs the failing member's fsync. The system property {@code it.calls} sets the
 * number of log calls of each kind (default 5).
 */
@Tag("slow")
final class ManyFailingDisksIT {
    private static final int CALLS = 5;
    private static final int PUTS = 10;

    /** A run of this size is made on idle cores, so it also judges the slowest stop. */
    private static final int CALLS_OF_FULL_RUN = 25;

    private static final long STOP_MILLIS_MAX = 100;

    /**
     * The failure is delayed, so that an acknowledgement that did not wait for the call would reach
     * the client.
     */
    private static final int LATE_MILLIS = 300;

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.of(JoinCrashScenario.flags());

    /** A normal JVM exit would wait this long for the network threads. */
    private static final long JVM_MILLIS = 300;

    private final Map<String, Long> counts = new TreeMap<>();
    private long quickestMillis = Long.MAX_VALUE;

    @BeforeAll
    static void requireTools() {
        Strace.require();
    }

    @Test
    void memberStopsAtEveryFailedWriteOrFsync() {
        int calls = Integer.getInteger("it.calls", CALLS);
        for (int nth = 1; nth <= calls; nth++) {
            for (String call : List.of("fdatasync", "pwrite64")) {
                failWalCall(true, call, nth);
                failWalCall(false, call, nth);
            }
        }
        assertThat(quickestMillis).isLessThan(JVM_MILLIS);
        try (JoinCrashScenario joins = new JoinCrashScenario(CLUSTER)) {
            List<SyscallStep> steps =
                    joins.recordSteps().stream().filter(SyscallStep::isDiskIo).toList();
            int ended = joins.runAll(steps, SyscallStep.InjectedFault.IO_ERROR);
            assertThat(ended).isGreaterThanOrEqualTo(steps.size() * 9 / 10);
            counts.put("calls of a join", (long) ended);
            recordStopTime(joins.slowestMillis());
            counts.put("most ms until a start was given up", joins.slowestStartMillis());
            counts.put("most ms until the last thread was gone", joins.slowestLastThreadMillis());
        }
        System.out.println(counts);
        if (calls >= CALLS_OF_FULL_RUN) {
            assertThat(counts.get("most ms until the end")).isLessThanOrEqualTo(STOP_MILLIS_MAX);
        }
    }

    /**
     * Fails the n-th call on the log. Each put needs its own call, so fewer than {@code nth} can be
     * acknowledged.
     */
    @SuppressWarnings("SystemOut")
    private void failWalCall(boolean onLeader, String call, int nth) {
        int leader = CLUSTER.awaitLeader();
        int[] others = EndToEndCluster.others(leader);
        int victim = onLeader ? leader : others[0];
        int contacted = onLeader ? others[0] : leader;
        CLUSTER.member(others[1]).signal("STOP");
        String injection = "error=EIO:delay_enter=" + LATE_MILLIS + "ms:when=" + nth;
        Strace strace = Strace.inject(CLUSTER, victim, "append", call, injection);
        try (WriteLoad load =
                WriteLoad.start(List.of(CLUSTER.endpoint(contacted)), 1, Duration.ZERO)) {
            assertThat(CLUSTER.member(victim).awaitExit()).isEqualTo(JangadaCommand.HALTED);
            Await.until("no answer", () -> load.unknown().size() + load.refused().size() > 0);
            int acknowledged = load.acknowledged().size();
            long millis = Strace.millisToExit(strace.awaitEnd()) - LATE_MILLIS;
            System.out.printf(
                    "%s %d of a %s: %d acknowledged before, stopped after %d ms%n",
                    call, nth, onLeader ? "leader" : "follower", acknowledged, millis);
            assertThat(acknowledged).isLessThan(nth);
            CLUSTER.member(others[1]).signal("CONT");
            load.awaitMore(PUTS);
            CLUSTER.start(victim);
            CLUSTER.awaitServing(victim);
            load.stop();
            WriteAudit.check(CLUSTER, load, 0, 1, 2);
            recordStopTime(millis);
            quickestMillis = Math.min(quickestMillis, millis);
        }
        counts.merge("calls of a journal", 1L, Long::sum);
    }

    private void recordStopTime(long millis) {
        counts.merge("most ms until the end", millis, Math::max);
    }
}

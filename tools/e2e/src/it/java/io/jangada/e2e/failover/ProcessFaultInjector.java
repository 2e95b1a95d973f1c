package io.jangada.e2e.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.HistoryClients;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.NetworkNamespaces;
import io.jangada.e2e.support.SkewedClocks;
import io.jangada.e2e.support.Strace;
import io.jangada.testing.Await;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Injects one or two faults at a time into members in network namespaces. The seed alone determines
 * the faults, which are printed. It does not determine the members' progress.
 */
final class ProcessFaultInjector {
    /**
     * The key for the longest time, in milliseconds, from healing until {@link #PUTS} further puts.
     */
    static final String RECOVERY_MILLIS_KEY = "most ms until ten puts";

    private static final int SHORTEST_MILLIS = 500;
    private static final int LONGEST_MILLIS = 3_500;

    private static final int PUTS = 10;

    /** The members' logs are printed after a recovery that takes longer. */
    private static final int SLOW_RECOVERY_MILLIS = 5_000;

    private final EndToEndCluster cluster;
    private final NetworkNamespaces network;
    private final SkewedClocks clocks;
    private final long seed;
    private final Random random;
    private final Map<Integer, Strace> tracers = new TreeMap<>();
    private final Map<String, Long> counts;

    /**
     * @param counts receives the number of faults of each kind and the recovery times
     */
    ProcessFaultInjector(
            EndToEndCluster cluster,
            NetworkNamespaces network,
            SkewedClocks clocks,
            long seed,
            Map<String, Long> counts) {
        this.cluster = cluster;
        this.network = network;
        this.clocks = clocks;
        this.seed = seed;
        this.random = new Random(seed);
        this.counts = counts;
    }

    /** Injects faults until {@code limit} has passed. Each is healed before the next. */
    @SuppressWarnings("SystemOut")
    void run(HistoryClients clients, Duration limit) {
        System.out.println("faults for seed " + seed);
        clients.start();
        try {
            long startNanos = System.nanoTime();
            while (System.nanoTime() - startNanos < limit.toNanos()) {
                injectAndHeal(clients);
            }
        } finally {
            clients.stop();
        }
        System.out.println(counts);
    }

    @SuppressWarnings("SystemOut")
    private void injectAndHeal(HistoryClients clients) {
        List<ProcessFault> faults = chooseFaults();
        int millis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
        long number = counts.merge("times troubled", 1L, Long::sum);
        System.out.println(number + ": " + faults + " for " + millis + " ms");
        faults.forEach(this::inject);
        applyPartitions(faults);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
        applyPartitions(List.of());
        faults.forEach(this::heal);
        long healed = System.nanoTime();
        clients.awaitMore(PUTS, Await.TIMEOUT);
        long putsMillis = recordLongest(RECOVERY_MILLIS_KEY, healed);
        IntStream.range(0, EndToEndCluster.MEMBERS).forEach(cluster::awaitServing);
        long servingMillis = recordLongest("most ms until all serve", healed);
        System.out.printf(
                "%d: ten puts after %d ms, all members serve after %d ms, at %s%n",
                number, putsMillis, servingMillis, Instant.now());
        if (servingMillis > SLOW_RECOVERY_MILLIS) {
            cluster.showLogs();
        }
    }

    private long recordLongest(String what, long since) {
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
        counts.merge(what, millis, Math::max);
        return millis;
    }

    private List<ProcessFault> chooseFaults() {
        List<ProcessFault> faults = new ArrayList<>();
        int first = random.nextInt(EndToEndCluster.MEMBERS);
        faults.add(ProcessFault.random(first, random));
        if (random.nextInt(3) == 0) {
            int second = (first + 1 + random.nextInt(2)) % EndToEndCluster.MEMBERS;
            faults.add(ProcessFault.random(second, random));
        }
        return faults;
    }

    private void inject(ProcessFault fault) {
        int member = fault.member();
        switch (fault) {
            case ProcessFault.Killed _ -> cluster.kill(member);
            case ProcessFault.KilledTwice(_, var millis) -> {
                cluster.kill(member);
                cluster.start(member);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
                cluster.kill(member);
            }
            case ProcessFault.Paused _ -> cluster.member(member).signal("STOP");
            case ProcessFault.FailingDisk(_, var call, var error, var nth) ->
                    injectDiskFault(member, call, "error=" + error + ":when=" + nth);
            case ProcessFault.SlowDisk(_, var millis) ->
                    injectDiskFault(member, "fdatasync", "delay_enter=" + millis + "ms");
            case ProcessFault.ClockJump(_, var seconds) ->
                    clocks.jump(member, cluster.member(member), seconds);
            case ProcessFault.Partitioned _ -> {}
        }
        counts.merge(fault.kind(), 1L, Long::sum);
    }

    private void injectDiskFault(int member, String call, String injection) {
        tracers.put(member, Strace.inject(cluster, member, "append", call, injection));
    }

    private void heal(ProcessFault fault) {
        int member = fault.member();
        switch (fault) {
            case ProcessFault.Killed _, ProcessFault.KilledTwice _ -> cluster.start(member);
            case ProcessFault.Paused _ -> cluster.member(member).signal("CONT");
            case ProcessFault.FailingDisk(_, _, var error, _) -> {
                if (detachTracer(member).contains(Strace.INJECTED) && !error.equals("ENOSPC")) {
                    assertThat(cluster.member(member).awaitExit()).isEqualTo(JangadaCommand.HALTED);
                    counts.merge("stopped by a disk", 1L, Long::sum);
                    cluster.start(member);
                }
            }
            case ProcessFault.SlowDisk _ -> detachTracer(member);
            case ProcessFault.ClockJump _ -> clocks.jump(member, cluster.member(member), 0);
            case ProcessFault.Partitioned _ -> {}
        }
    }

    /** Detaches strace from a member and returns its output. */
    private String detachTracer(int member) {
        return Objects.requireNonNull(tracers.remove(member)).detach();
    }

    /** Sets the packet filters to drop exactly what these faults drop. */
    private void applyPartitions(List<ProcessFault> faults) {
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            int member = i;
            network.dropIncoming(
                    member,
                    IntStream.of(EndToEndCluster.others(member))
                            .filter(other ->
                                    faults.stream().anyMatch(each -> each.drops(other, member)))
                            .boxed()
                            .toList());
        }
    }
}

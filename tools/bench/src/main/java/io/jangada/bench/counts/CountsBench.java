package io.jangada.bench.counts;

import io.jangada.bench.cluster.ChildJvm;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.cluster.ProcessCounters;
import io.jangada.bench.cluster.ThreadUsage;
import io.jangada.bench.counts.BatchClient.CountedOperation;
import io.jangada.bench.counts.CountedMembers.Allocated;
import io.jangada.bench.report.Statistics;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Counts the bytes that three members allocate for an operation, their system calls, and the
 * records that they give to their engines. bench/DESIGN.md says why the counts repeat.
 */
public final class CountsBench {
    private static final int WARM_UP_BATCHES = 8;
    private static final int BATCHES = 48;
    private static final int BYTES_PERCENTILE = 6;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The calls that wait, wake a thread ({@code write} to an eventfd) or manage memory. */
    private static final String UNCOUNTED_CALLS =
            "futex,/^epoll_p?wait,sched_yield,write,timerfd_settime,%memory";

    /** The quick compiler removes no allocation, so the bytes do not depend on its progress. */
    private static final List<String> JVM_OPTIONS =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmn256m", "-XX:-UsePerfData");

    /** The line with which strace begins a call: the thread's ID and the call's name. */
    private static final Pattern CALL = Pattern.compile("(\\d+) +(\\w+)\\(");

    private final ChildJvm members;
    private final long pid;
    private final BufferedReader trace;

    private CountsBench(ChildJvm members, long pid, BufferedReader trace) {
        this.members = members;
        this.pid = pid;
        this.trace = trace;
    }

    /** Needs Linux with taskset, chrt and strace. */
    public static List<Count> run(Path directory) throws IOException, InterruptedException {
        List<Count> counts = countCosts(Files.createDirectory(directory.resolve("costs")));
        Path compiled = Files.createDirectory(directory.resolve("compiled"));
        counts.add(CompiledMethods.measure(compiled, onOneCpu()));
        counts.sort(Comparator.comparing(Count::operation));
        return counts;
    }

    private static List<Count> countCosts(Path directory) throws IOException, InterruptedException {
        Path traceFile = directory.resolve("system-calls");
        List<String> wrapper = new ArrayList<>(onOneCpu());
        wrapper.addAll(strace(traceFile));
        try (ChildJvm members = CountedMembers.launch(directory, wrapper, JVM_OPTIONS);
                BufferedReader trace = Files.newBufferedReader(traceFile)) {
            var ports = members.ask(CountedMembers.PORTS, CountedMembers.Ports.class);
            CountsBench bench = new CountsBench(members, ports.pid(), trace);
            List<Count> counts = new ArrayList<>();
            try (var client = new BatchClient(ports.leader(), WARM_UP_BATCHES + BATCHES)) {
                for (CountedOperation operation : CountedOperation.values()) {
                    counts.addAll(bench.measure(client, operation));
                }
            }
            return counts;
        }
    }

    /**
     * On one CPU and under SCHED_BATCH, a thread that wakes another one keeps running, so a batch
     * stays whole from stage to stage.
     */
    private static List<String> onOneCpu() throws IOException {
        String cpu = ProcessCounters.lastAllowedCpu();
        return List.of("taskset", "--cpu-list", cpu, "chrt", "--batch", "0");
    }

    /** strace must not stop a thread that wakes another one, so the kernel filters the calls. */
    private static List<String> strace(Path traceFile) {
        return List.of(
                "strace",
                "--follow-forks",
                "--quiet=all",
                "--signal=none",
                "--raw=all",
                "--seccomp-bpf",
                "--trace=!" + UNCOUNTED_CALLS,
                "--output=" + traceFile);
    }

    private List<Count> measure(BatchClient client, CountedOperation operation)
            throws IOException, InterruptedException {
        client.prepare(operation);
        for (int batch = 0; batch < WARM_UP_BATCHES; batch++) {
            client.send(operation, batch);
        }
        awaitIdle();
        long records = members.ask(CountedMembers.RECORDS, Long.class);
        awaitIdle();
        Allocated first = members.ask(CountedMembers.BYTES, Allocated.class);
        Allocated last = first;
        double[] otherBytes = new double[BATCHES];
        var _ = takeSystemCalls();
        Map<String, Integer> fewestCalls = new HashMap<>();
        for (int batch = 0; batch < BATCHES; batch++) {
            client.send(operation, WARM_UP_BATCHES + batch);
            Map<String, Integer> calls = takeSystemCalls();

            if (batch == 0) {
                fewestCalls.putAll(calls);
            }

            fewestCalls.replaceAll((name, fewest) -> Math.min(fewest, calls.getOrDefault(name, 0)));
            Allocated now = members.ask(CountedMembers.BYTES, Allocated.class);
            otherBytes[batch] = now.others() - last.others();
            last = now;
        }

        records = members.ask(CountedMembers.RECORDS, Long.class) - records;

        // A heartbeat or a split only adds to a batch's cost, so the cheap batches count. The apply
        // thread's total counts, because it empties its buffer only after many batches.
        double bytes =
                Statistics.percentile(BYTES_PERCENTILE, otherBytes)
                        + (double) (last.apply() - first.apply()) / BATCHES;
        double calls = fewestCalls.values().stream().mapToInt(count -> count).sum();
        return List.of(
                new Count(operation, Count.Unit.BYTES, bytes / BatchClient.BATCH),
                new Count(operation, Count.Unit.CALLS, calls / BatchClient.BATCH),
                new Count(
                        operation,
                        Count.Unit.RECORDS,
                        (double) records / BATCHES / BatchClient.BATCH));
    }

    /** Waits for the members' work to end, and counts each call since the previous count. */
    private Map<String, Integer> takeSystemCalls() throws IOException {
        Set<String> counted =
                awaitIdle().stream()
                        .filter(thread -> thread.stage().isOnRequestPath())
                        .map(ThreadUsage::id)
                        .collect(Collectors.toSet());
        Map<String, Integer> calls = new HashMap<>();
        for (String line = trace.readLine(); line != null; line = trace.readLine()) {
            Matcher call = CALL.matcher(line);
            if (call.lookingAt() && counted.contains(call.group(1))) {
                calls.merge(call.group(2), 1, Integer::sum);
            }
        }
        return calls;
    }

    /** If no thread has run while their states were read, all were asleep at the same time. */
    private List<ThreadUsage> awaitIdle() {
        return Polling.until(
                "the members did not become idle",
                () -> {
                    long cpuNanos = ProcessCounters.cpuNanos(pid);
                    // Reading the states is costly, so it waits for a pause.
                    LockSupport.parkNanos(PAUSE_NANOS);
                    return Optional.of(pid)
                            .filter(_ -> ProcessCounters.cpuNanos(pid) == cpuNanos)
                            .map(ThreadUsage::of)
                            .filter(threads -> threads.stream().allMatch(ThreadUsage::isAsleep))
                            .filter(_ -> ProcessCounters.cpuNanos(pid) == cpuNanos);
                });
    }
}

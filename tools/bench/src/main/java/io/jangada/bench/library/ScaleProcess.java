package io.jangada.bench.library;

import io.jangada.bench.cluster.ChildJvm;
import io.jangada.bench.library.SubscriberBench.SubscriberCost;
import io.jangada.bench.library.TimerBench.TimerCost;
import io.jangada.bench.report.BenchOutput;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Runs a benchmark in a JVM of its own, at its usual size and at {@code times} that. A first run at
 * the usual size is the warm-up.
 */
public record ScaleProcess(int times, double seconds, double warmUpSeconds) {
    private static final String TIMERS = "timers";

    /** About this many measurements of {@code seconds} make up a run. */
    private static final int MEASUREMENTS = 4;

    interface Bench extends AutoCloseable {
        Record measure(int size, double seconds) throws InterruptedException;

        @Override
        void close();
    }

    public SortedMap<Integer, TimerCost> timers(Path directory) throws IOException {
        return run(TIMERS, 100_000, TimerCost.class, directory);
    }

    public SortedMap<Integer, SubscriberCost> subscribers(Path directory) throws IOException {
        return run("subscribers", 1000, SubscriberCost.class, directory);
    }

    private <T> SortedMap<Integer, T> run(String name, int usual, Class<T> type, Path directory)
            throws IOException {
        SortedMap<Integer, T> results = new TreeMap<>();
        try (ChildJvm child =
                ChildJvm.start(name, directory, ScaleProcess.class, name, directory.toString())) {
            BenchOutput.progress("warming up");
            child.ask(usual + " " + warmUpSeconds / MEASUREMENTS, type);
            for (int size : new int[] {usual, usual * times}) {
                if (!results.containsKey(size)) {
                    BenchOutput.progress(size + " " + name);
                    results.put(size, child.ask(size + " " + seconds, type));
                }
            }
        }
        return results;
    }

    /** The entry point of the child process. */
    public static void main(String[] arguments) {
        System.setOut(System.err);
        Path directory = Path.of(arguments[1]);
        try (Bench bench =
                arguments[0].equals(TIMERS)
                        ? new TimerBench(directory)
                        : new SubscriberBench(directory)) {
            ChildJvm.serve(words ->
                    bench.measure(Integer.parseInt(words[0]), Double.parseDouble(words[1])));
        } catch (IOException | InterruptedException | RuntimeException failed) {
            ChildJvm.fail(failed);
        }
        System.exit(0);
    }
}

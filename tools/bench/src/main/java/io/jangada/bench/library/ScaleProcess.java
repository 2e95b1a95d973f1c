package io.jangada.bench.library;

import com.google.gson.JsonElement;

import io.jangada.bench.cluster.ChildJvm;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs a benchmark in a JVM of its own, at its usual size and at {@code times} that. A first run at
 * the usual size is the warm-up.
 */
public record ScaleProcess(int times, double seconds, double warmUpSeconds) {
    private static final String TIMERS = "timers";

    /** About this many measurements of {@code seconds} make up a run. */
    private static final int MEASUREMENTS = 4;

    interface Bench extends AutoCloseable {
        List<Figure> measure(int size, double seconds) throws InterruptedException;

        @Override
        void close();
    }

    public List<Figure> timers(Path directory) throws IOException {
        return run(TIMERS, 100_000, directory);
    }

    public List<Figure> subscribers(Path directory) throws IOException {
        return run("subscribers", 1000, directory);
    }

    private List<Figure> run(String name, int usual, Path directory) throws IOException {
        List<Figure> figures = new ArrayList<>();
        try (var child = new ChildJvm(name, directory, ScaleProcess.class, name, "" + directory)) {
            BenchOutput.progress("warming up");
            child.ask(usual + " " + warmUpSeconds / MEASUREMENTS, JsonElement.class);
            for (int size : IntStream.of(usual, usual * times).distinct().toArray()) {
                BenchOutput.progress(size + " " + name);
                figures.addAll(List.of(child.ask(size + " " + seconds, Figure[].class)));
            }
        }
        return figures;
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

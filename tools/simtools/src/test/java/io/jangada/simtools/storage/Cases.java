package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.storage.Tally.Part;
import io.jangada.testing.Sampling;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs the cases of a fault test, and fails it if one has a violation. */
public final class Cases {
    /** The samples run beside other tests, and the heap has room for two clusters. */
    private static final int THREADS = Sampling.count(1, 2);

    /** Runs the cases of one seed. */
    @FunctionalInterface
    public interface SeededPart {
        void run(long seed, Tally tally);
    }

    private Cases() {}

    /** Returns a part for each scenario and each seed from 1 to {@code seeds}. */
    public static List<Part> forEachSeed(int seeds, List<SeededPart> scenarios) {
        List<Part> parts = new ArrayList<>();
        for (SeededPart scenario : scenarios) {
            for (long seed = 1; seed <= seeds; seed++) {
                long number = seed;
                parts.add(tally -> scenario.run(number, tally));
            }
        }
        return parts;
    }

    public static Tally run(int seeds, List<SeededPart> scenarios) {
        return run(forEachSeed(seeds, scenarios));
    }

    /** Prints the counts into the test's report, and returns them. */
    @SuppressWarnings("SystemOut")
    public static Tally run(List<Part> parts) {
        Tally all = new Tally();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<CompletableFuture<Tally>> results = new ArrayList<>();
            for (Part part : parts) {
                results.add(CompletableFuture.supplyAsync(() -> Tally.run(List.of(part)), threads));
            }
            for (CompletableFuture<Tally> result : results) {
                all.add(result.get());
            }
        } catch (InterruptedException | ExecutionException failed) {
            throw new AssertionError(failed);
        } finally {
            threads.shutdownNow();
        }
        System.out.println(all.counts());
        assertThat(all.violations()).isEmpty();
        return all;
    }
}

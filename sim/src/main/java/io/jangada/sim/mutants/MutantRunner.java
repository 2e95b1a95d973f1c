package io.jangada.sim.mutants;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs each mutant, then runs the unmutated code on the same seeds to rule out false alarms. A
 * mutant that loops forever must be stopped by the engine, which counts its events.
 */
public final class MutantRunner {
    private static final Pattern SEED = Pattern.compile("\\S+ seed (-?\\d+): .*", Pattern.DOTALL);

    /**
     * Maximum number of seeds in one call of the engine. The time limit is checked between calls.
     */
    private static final int BATCH_SEEDS_MAX = 32;

    private final MutantCompiler compiler;
    private final SearchLimits limits;
    private final LongSupplier nanoTime;
    private final RunListener listener;

    /**
     * The limits of the search for a seed that kills a mutant.
     *
     * @param firstSeed the first seed to try
     * @param seeds maximum number of seeds for each mutant
     * @param timeoutNanos time limit for each mutant, checked every few seeds
     * @param knownSeedFirst whether to try each mutant's known killing seed first
     */
    public record SearchLimits(
            long firstSeed, int seeds, long timeoutNanos, boolean knownSeedFirst) {
        /** Checks that both limits are positive. */
        public SearchLimits {
            if (seeds < 1 || timeoutNanos < 1) {
                throw new IllegalArgumentException(
                        "seeds and the time limit must be positive, were "
                                + seeds
                                + " and "
                                + timeoutNanos
                                + " ns");
            }
        }
    }

    /** Runs independent tasks, sequentially or in parallel. */
    @FunctionalInterface
    public interface TaskRunner {
        /** Returns the results in the order of the tasks. */
        List<MutantResult> runAll(List<Supplier<MutantResult>> work) throws InterruptedException;
    }

    /** Is notified when each run starts and ends, on the thread that performs it. */
    public interface RunListener {
        /** Called before a mutant, or the {@link MutantResult#UNMUTATED} code, is built and run. */
        void onStart(String id, String title);

        /** Called with the result of a run. */
        void onResult(MutantResult row);
    }

    /**
     * Creates a runner.
     *
     * @param nanoTime a clock like {@link System#nanoTime}
     */
    public MutantRunner(
            MutantCompiler compiler,
            SearchLimits limits,
            LongSupplier nanoTime,
            RunListener listener) {
        this.compiler = compiler;
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.listener = listener;
    }

    /**
     * Runs each mutant, then the unmutated code on the seeds that the mutants needed, once for each
     * distinct engine and argument.
     */
    public List<MutantResult> run(List<Mutant> mutants, TaskRunner taskRunner)
            throws InterruptedException {
        List<MutantResult> rows =
                new ArrayList<>(taskRunner.runAll(toTasks(mutants, this::runMutant)));
        TreeMap<String, Mutant> runs = new TreeMap<>();
        TreeMap<String, Integer> seeds = new TreeMap<>();
        TreeMap<String, TreeSet<Long>> known = new TreeMap<>();
        for (int i = 0; i < rows.size(); i++) {
            Mutant mutant = mutants.get(i);
            long taken = rows.get(i).verdict().seeds();
            String what = (mutant.engine().keyword() + " " + mutant.argument()).strip();
            if (taken > 0) {
                runs.putIfAbsent(what, mutant);
                seeds.merge(
                        what, diedOfKnownSeed(mutant, rows.get(i)) ? 0 : (int) taken, Math::max);
                known.computeIfAbsent(what, ignored -> new TreeSet<>()).addAll(knownSeeds(mutant));
            }
        }
        // Share one class loader, so that the JIT compiles the unmutated code only once.
        try (URLClassLoader loader = compiler.loader(null)) {
            rows.addAll(
                    taskRunner.runAll(
                            toTasks(
                                    List.copyOf(runs.keySet()),
                                    what ->
                                            runUnmutated(
                                                    loader,
                                                    what,
                                                    Objects.requireNonNull(runs.get(what)),
                                                    known.getOrDefault(what, new TreeSet<>()),
                                                    seeds.getOrDefault(what, limits.seeds)))));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return rows;
    }

    private interface Task<T> {
        MutantResult row(T what) throws IOException;
    }

    private static <T> List<Supplier<MutantResult>> toTasks(List<T> all, Task<T> toTasks) {
        List<Supplier<MutantResult>> pieces = new ArrayList<>();
        for (T each : all) {
            pieces.add(() -> {
                try {
                    return toTasks.row(each);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
        }
        return pieces;
    }

    private boolean diedOfKnownSeed(Mutant mutant, MutantResult row) {
        return !knownSeeds(mutant).isEmpty()
                && row.verdict()
                        instanceof
                        MutantVerdict.Killed(var invariant, var output, var seeds, var nanos)
                && output.startsWith(invariant + " seed " + mutant.seed() + ":");
    }

    private List<Long> knownSeeds(Mutant mutant) {
        return limits.knownSeedFirst && mutant.seed() != 0 ? List.of(mutant.seed()) : List.of();
    }

    /** Runs the unmutated code on the known seeds and the seed range, each seed only once. */
    private MutantResult runUnmutated(
            ClassLoader loader, String what, Mutant mutant, Set<Long> known, int seeds) {
        listener.onStart(MutantResult.UNMUTATED, what);
        List<Long> others =
                known.stream()
                        .filter(seed -> seed < limits.firstSeed || seed >= limits.firstSeed + seeds)
                        .toList();
        MutantVerdict verdict = runEngine(loader, mutant, others, seeds);
        if (verdict instanceof MutantVerdict.Survived(long tried, long nanos)) {
            verdict = new MutantVerdict.Survived(others.size() + tried, nanos);
        }
        return report(new MutantResult(MutantResult.UNMUTATED, what, "", verdict));
    }

    private MutantResult report(MutantResult row) {
        listener.onResult(row);
        return row;
    }

    private MutantResult runMutant(Mutant mutant) throws IOException {
        listener.onStart(mutant.id(), mutant.title());
        MutantVerdict verdict = verdict(mutant);
        String expected = String.join(", ", mutant.killers());
        return report(new MutantResult(mutant.id(), mutant.title(), expected, verdict));
    }

    private MutantVerdict verdict(Mutant mutant) throws IOException {
        if (mutant.skipReason() != null) {
            return new MutantVerdict.Skipped(mutant.skipReason());
        }
        try {
            Path classes = compiler.compile(mutant);
            try (URLClassLoader loader = compiler.loader(classes)) {
                return runEngine(loader, mutant, knownSeeds(mutant), limits.seeds);
            }
        } catch (InvalidMutantException invalid) {
            return new MutantVerdict.Broken(String.valueOf(invalid.getMessage()));
        }
    }

    private MutantVerdict runEngine(
            ClassLoader loader, Mutant mutant, List<Long> known, int seeds) {
        long started = nanoTime.getAsLong();
        try {
            Class<?> entry = loader.loadClass(mutant.engine().entryClassName());
            if (mutant.engine() != MutantEngine.SIM) {
                String output = call(entry, new Class<?>[] {String.class}, mutant.argument());
                return verdict(output, limits.firstSeed, 1, nanoTime.getAsLong() - started);
            }
            for (long seed : known) {
                String output = runSeeds(entry, mutant, seed, 1);
                if (output != null) {
                    return verdict(output, seed, 1, nanoTime.getAsLong() - started);
                }
            }
            return runInBatches(entry, mutant, seeds, started);
        } catch (ClassNotFoundException | NoSuchMethodException missing) {
            return new MutantVerdict.Skipped(
                    "the engine's class or method is missing: " + mutant.engine().entryClassName());
        } catch (InvocationTargetException thrown) {
            return new MutantVerdict.Broken(
                    mutant.engine().entryClassName() + " threw " + thrown.getCause());
        } catch (IllegalAccessException | LinkageError wrong) {
            return new MutantVerdict.Broken(
                    mutant.engine().entryClassName() + " cannot be called: " + wrong);
        }
    }

    /** Runs batches of 1, 2, 4 and more seeds, and checks the time limit between them. */
    private MutantVerdict runInBatches(Class<?> entry, Mutant mutant, int seeds, long started)
            throws NoSuchMethodException, InvocationTargetException, IllegalAccessException {
        long seed = limits.firstSeed;
        long end = seed + seeds;
        int chunk = 1;
        while (seed < end && nanoTime.getAsLong() - started < limits.timeoutNanos) {
            int count = (int) Math.min(chunk, end - seed);
            String output = runSeeds(entry, mutant, seed, count);
            seed += count;
            if (output != null) {
                long nanos = nanoTime.getAsLong() - started;
                return verdict(output, limits.firstSeed, seed - limits.firstSeed, nanos);
            }
            chunk = Math.min(2 * chunk, BATCH_SEEDS_MAX);
        }
        return new MutantVerdict.Survived(seed - limits.firstSeed, nanoTime.getAsLong() - started);
    }

    private @Nullable String runSeeds(Class<?> entry, Mutant mutant, long seed, int count)
            throws NoSuchMethodException, InvocationTargetException, IllegalAccessException {
        Class<?>[] types = {String.class, long.class, int.class};
        return call(entry, types, mutant.argument(), seed, count);
    }

    /**
     * Calls the engine with its own class loader as the context class loader, so that lookups
     * through the thread stay inside it.
     */
    private static @Nullable String call(Class<?> entry, Class<?>[] types, Object... arguments)
            throws NoSuchMethodException, InvocationTargetException, IllegalAccessException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(entry.getClassLoader());
        try {
            return (String) entry.getMethod("run", types).invoke(null, arguments);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * Parses an engine's result: {@code I8 seed 17: description} or {@code I8 after 12 moves: …}.
     */
    private static MutantVerdict verdict(
            @Nullable String output, long first, long tried, long nanos) {
        if (output == null) {
            return new MutantVerdict.Survived(tried, nanos);
        }
        Matcher seed = SEED.matcher(output);
        long seeds = seed.matches() ? Long.parseLong(seed.group(1)) - first + 1 : tried;
        return new MutantVerdict.Killed(output.split("[ :]", 2)[0], output, seeds, nanos);
    }
}

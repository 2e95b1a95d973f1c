package io.jangada.simtools.mutants;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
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
    private final Consumer<MutantResult> onResult;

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
                        "seeds and the time limit must be positive, were %s and %s ns"
                                .formatted(seeds, timeoutNanos));
            }
        }
    }

    /** The run of the unmutated code for all mutants with the engine and argument of this one. */
    private static final class Control {
        final Mutant mutant;
        final TreeSet<Long> knownSeeds = new TreeSet<>();
        int seeds;

        Control(Mutant mutant) {
            this.mutant = mutant;
        }
    }

    /** Runs independent tasks, sequentially or in parallel. */
    @FunctionalInterface
    public interface TaskRunner {
        /** Returns the results in the order of the tasks. */
        List<MutantResult> runAll(List<Supplier<MutantResult>> work) throws InterruptedException;
    }

    /**
     * Creates a runner.
     *
     * @param nanoTime a clock like {@link System#nanoTime}
     * @param onResult receives the result of each run, on the thread that performed it
     */
    public MutantRunner(
            MutantCompiler compiler,
            SearchLimits limits,
            LongSupplier nanoTime,
            Consumer<MutantResult> onResult) {
        this.compiler = compiler;
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.onResult = onResult;
    }

    /**
     * Runs each mutant, then the unmutated code on the seeds that the mutants needed, once for each
     * distinct engine and argument.
     */
    public List<MutantResult> run(List<Mutant> mutants, TaskRunner taskRunner)
            throws InterruptedException {
        return run(mutants, taskRunner, MutantSwapper.NONE);
    }

    /**
     * Like {@link #run(List, TaskRunner)}, but first tries to swap each mutant into the unmutated
     * code. That code runs last, so anything that a swap leaves behind shows as a false alarm.
     *
     * @param taskRunner must be sequential if {@code swapper} swaps
     */
    public List<MutantResult> run(
            List<Mutant> mutants, TaskRunner taskRunner, MutantSwapper swapper)
            throws InterruptedException {
        // Share one class loader, so that the JIT compiles the unmutated code only once.
        try (URLClassLoader shared = compiler.loader(null)) {
            List<Supplier<MutantResult>> tasks = new ArrayList<>();
            mutants.forEach(mutant -> tasks.add(() -> runMutant(mutant, shared, swapper)));
            List<MutantResult> rows = new ArrayList<>(taskRunner.runAll(tasks));
            List<Supplier<MutantResult>> runs = new ArrayList<>();
            controls(mutants, rows)
                    .forEach((what, each) -> runs.add(() -> runUnmutated(shared, what, each)));
            rows.addAll(taskRunner.runAll(runs));
            return rows;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Map<String, Control> controls(List<Mutant> mutants, List<MutantResult> rows) {
        TreeMap<String, Control> controls = new TreeMap<>();
        for (int i = 0; i < rows.size(); i++) {
            Mutant mutant = mutants.get(i);
            long taken = rows.get(i).verdict().seeds();
            String what =
                    (mutant.engine().name().toLowerCase(Locale.ROOT) + " " + mutant.argument())
                            .strip();
            if (taken > 0) {
                Control control = controls.computeIfAbsent(what, key -> new Control(mutant));
                control.knownSeeds.addAll(knownSeeds(mutant));
                if (!diedOfKnownSeed(mutant, rows.get(i))) {
                    control.seeds = Math.max(control.seeds, (int) taken);
                }
            }
        }
        return controls;
    }

    private boolean diedOfKnownSeed(Mutant mutant, MutantResult row) {
        return !knownSeeds(mutant).isEmpty()
                && row.verdict() instanceof MutantVerdict.Killed killed
                && killed.message().startsWith(killed.invariant() + " seed " + mutant.seed() + ":");
    }

    private List<Long> knownSeeds(Mutant mutant) {
        return limits.knownSeedFirst && mutant.seed() != 0 ? List.of(mutant.seed()) : List.of();
    }

    /** Runs the unmutated code on the known seeds and the seed range, each seed only once. */
    private MutantResult runUnmutated(ClassLoader loader, String what, Control control) {
        int seeds = control.seeds;
        List<Long> others =
                control.knownSeeds.stream()
                        .filter(seed -> seed < limits.firstSeed || seed >= limits.firstSeed + seeds)
                        .toList();
        MutantVerdict verdict = runEngine(loader, control.mutant, others, seeds);
        if (verdict instanceof MutantVerdict.Survived(long tried, long nanos)) {
            verdict = new MutantVerdict.Survived(others.size() + tried, nanos);
        }
        return report(new MutantResult(MutantResult.UNMUTATED, what, "", verdict));
    }

    private MutantResult report(MutantResult row) {
        onResult.accept(row);
        return row;
    }

    private MutantResult runMutant(Mutant mutant, ClassLoader shared, MutantSwapper swapper) {
        MutantVerdict verdict = verdict(mutant, shared, swapper);
        String expected = String.join(", ", mutant.killers());
        return report(new MutantResult(mutant.id(), mutant.title(), expected, verdict));
    }

    private MutantVerdict verdict(Mutant mutant, ClassLoader shared, MutantSwapper swapper) {

        try {
            Path classes = compiler.compile(mutant);
            List<Long> known = knownSeeds(mutant);
            Optional<MutantVerdict> swapped =
                    swapper.runSwapped(
                            shared, classes, () -> runEngine(shared, mutant, known, limits.seeds));
            // A swap has no effect on constants, so only a kill is conclusive.
            if (swapped.orElse(null) instanceof MutantVerdict.Killed killed) {
                return killed;
            }
            try (URLClassLoader own = compiler.loader(classes)) {
                return runEngine(own, mutant, known, limits.seeds);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InvalidMutantException invalid) {
            return new MutantVerdict.Broken(String.valueOf(invalid.getMessage()));
        }
    }

    private MutantVerdict runEngine(
            ClassLoader loader, Mutant mutant, List<Long> known, int seeds) {
        String className = mutant.engine().entryClassName();
        long started = nanoTime.getAsLong();
        try {
            Class<?> entry = loader.loadClass(className);
            if (!mutant.engine().takesSeeds()) {
                String output =
                        (String) call(entry.getMethod("run", String.class), mutant.argument());
                return verdict(output, limits.firstSeed, 1, nanoTime.getAsLong() - started);
            }
            Method run = entry.getMethod("run", String.class, long.class, int.class);
            for (long seed : known) {
                String output =
                        (String) call(run, mutant.engine().selection(mutant.argument()), seed, 1);
                if (output != null) {
                    return verdict(output, seed, 1, nanoTime.getAsLong() - started);
                }
            }
            return runInBatches(run, mutant, seeds, started);

        } catch (InvocationTargetException thrown) {
            return new MutantVerdict.Broken(className + " threw " + thrown.getCause());
        } catch (ReflectiveOperationException | LinkageError wrong) {
            return new MutantVerdict.Broken(className + " cannot be called: " + wrong);
        }
    }

    /** Runs batches of 1, 2, 4 and more seeds, and checks the time limit between them. */
    private MutantVerdict runInBatches(Method run, Mutant mutant, int seeds, long started)
            throws InvocationTargetException, IllegalAccessException {
        long seed = limits.firstSeed;
        long end = seed + seeds;
        int chunk = 1;
        while (seed < end && nanoTime.getAsLong() - started < limits.timeoutNanos) {
            int count = (int) Math.min(chunk, end - seed);
            String output =
                    (String) call(run, mutant.engine().selection(mutant.argument()), seed, count);
            seed += count;
            if (output != null) {
                long nanos = nanoTime.getAsLong() - started;
                return verdict(output, limits.firstSeed, seed - limits.firstSeed, nanos);
            }
            chunk = Math.min(2 * chunk, BATCH_SEEDS_MAX);
        }
        return new MutantVerdict.Survived(seed - limits.firstSeed, nanoTime.getAsLong() - started);
    }

    /**
     * Calls the engine with its own class loader as the context class loader, so that lookups
     * through the thread stay inside it.
     */
    public static @Nullable Object call(Method entry, Object... arguments)
            throws InvocationTargetException, IllegalAccessException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(entry.getDeclaringClass().getClassLoader());
        try {
            return entry.invoke(null, arguments);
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

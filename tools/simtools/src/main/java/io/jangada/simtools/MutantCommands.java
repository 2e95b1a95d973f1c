package io.jangada.simtools;

import io.jangada.simtools.mutants.InvalidMutantException;
import io.jangada.simtools.mutants.Mutant;
import io.jangada.simtools.mutants.MutantCatalogue;
import io.jangada.simtools.mutants.MutantCompiler;
import io.jangada.simtools.mutants.MutantEngine;
import io.jangada.simtools.mutants.MutantResult;
import io.jangada.simtools.mutants.MutantRunner;
import io.jangada.simtools.mutants.MutantTable;
import io.jangada.simtools.seed.SeedSelection;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Runs mutants for {@code sim --mutants} and {@code sim --mutant}. */
final class MutantCommands {
    private MutantCommands() {}

    /**
     * Runs the mutants with these ids, or all if there is none, and then the unmutated code. Prints
     * the table of results and returns the exit status.
     */
    static int runAll(List<String> ids, MutantRunner.SearchLimits limits, int threads)
            throws IOException, InterruptedException {
        try (MutantCompiler compiler = newCompiler()) {
            List<MutantResult> rows =
                    new MutantRunner(
                                    compiler,
                                    limits,
                                    System::nanoTime,
                                    MutantCommands::printProgress)
                            .run(select(ids), tasks -> ParallelTasks.runAll(tasks, threads));
            MutantTable.lines(rows).forEach(Main::print);
            return rows.stream().allMatch(MutantResult::isSuccess) ? 0 : 1;
        } catch (InvalidMutantException invalid) {
            return Main.fail(String.valueOf(invalid.getMessage()));
        }
    }

    /** Runs one simulator seed against one mutant and prints the full failure report. */
    static int runSeed(String id, long seed, Path failureFile) throws IOException {
        try (MutantCompiler compiler = newCompiler()) {
            Mutant mutant = select(List.of(id)).getFirst();
            String family = mutant.engine() == MutantEngine.SIM ? mutant.argument() : "mix";
            List<String> arguments =
                    new ArrayList<>(
                            List.of("sim", "--failure-file=" + failureFile, "--seed=" + seed));
            arguments.addAll(SeedSelection.parse(family).arguments());
            try (URLClassLoader loader = compiler.loader(compiler.compile(mutant))) {
                Method run =
                        loader.loadClass(Main.class.getName()).getMethod("run", String[].class);
                return (int)
                        Objects.requireNonNull(
                                MutantRunner.call(run, (Object) arguments.toArray(String[]::new)));
            }
        } catch (InvalidMutantException invalid) {
            return Main.fail(String.valueOf(invalid.getMessage()));
        } catch (ReflectiveOperationException wrong) {
            throw new IllegalStateException("cannot run the simulator on the mutated code", wrong);
        }
    }

    private static MutantCompiler newCompiler() throws IOException {
        return new MutantCompiler(
                Main.root().toAbsolutePath(), System.getProperty("java.class.path"));
    }

    private static List<Mutant> select(List<String> ids)
            throws IOException, InvalidMutantException {
        List<Mutant> all = MutantCatalogue.read(Main.root().toAbsolutePath());
        for (String id : ids) {
            if (all.stream().noneMatch(mutant -> mutant.id().equals(id))) {
                throw new InvalidMutantException("no such mutant: " + id);
            }
        }
        return all.stream().filter(mutant -> ids.isEmpty() || ids.contains(mutant.id())).toList();
    }

    private static void printProgress(MutantResult row) {
        System.err.println(row.id() + ": " + row.verdict());
    }
}

package io.jangada.simtools;

import io.jangada.simtools.mutants.InvalidMutantException;
import io.jangada.simtools.mutants.Mutant;
import io.jangada.simtools.mutants.MutantCatalogue;
import io.jangada.simtools.mutants.MutantCompiler;
import io.jangada.simtools.mutants.MutantEngine;
import io.jangada.simtools.mutants.MutantRunner;
import io.jangada.simtools.seed.SeedSelection;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Runs one simulator seed against one mutant and prints the full failure report. */
final class SingleMutantRun {
    private SingleMutantRun() {}

    static int runSeed(String id, long seed, Path failureFile) throws IOException {
        Path root = Main.root().toAbsolutePath();
        try (MutantCompiler workshop =
                new MutantCompiler(root, System.getProperty("java.class.path"))) {
            for (Mutant mutant : MutantCatalogue.read(root)) {
                if (mutant.id().equals(id) && mutant.skipReason() == null) {
                    String family = mutant.engine() == MutantEngine.SIM ? mutant.argument() : "mix";
                    try (URLClassLoader loader = workshop.loader(workshop.compile(mutant))) {
                        List<String> arguments =
                                new ArrayList<>(List.of("sim", "--failure-file=" + failureFile));
                        arguments.add("--seed=" + seed);
                        arguments.addAll(SeedSelection.parse(family).arguments());
                        return run(loader, arguments.toArray(String[]::new));
                    }
                }
            }
            return Main.fail("no such mutant: " + id);
        } catch (InvalidMutantException invalid) {
            return Main.fail(String.valueOf(invalid.getMessage()));
        }
    }

    private static int run(ClassLoader loader, String... arguments) {
        try {
            Method run = loader.loadClass(Main.class.getName()).getMethod("run", String[].class);
            return (int) Objects.requireNonNull(MutantRunner.call(run, (Object) arguments));
        } catch (ReflectiveOperationException wrong) {
            throw new IllegalStateException("cannot run the simulator on the mutated code", wrong);
        }
    }
}

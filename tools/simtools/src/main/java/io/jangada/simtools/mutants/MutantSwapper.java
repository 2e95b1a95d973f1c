package io.jangada.simtools.mutants;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Swaps a mutant into code that is already loaded. In a class loader of its own, a mutant spends
 * most of its time loading and compiling the classes that it does not change.
 */
@FunctionalInterface
public interface MutantSwapper {
    /** Swaps nothing, so that mutants can run in parallel. */
    MutantSwapper NONE = (loader, classes, engine) -> Optional.empty();

    /**
     * Runs {@code engine} while the class files in the directory {@code classes} replace those of
     * {@code loader}. Returns nothing if they cannot be swapped in.
     */
    Optional<MutantVerdict> runSwapped(
            ClassLoader loader, Path classes, Supplier<MutantVerdict> engine) throws IOException;
}

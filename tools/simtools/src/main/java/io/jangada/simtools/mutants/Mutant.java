package io.jangada.simtools.mutants;

import java.util.List;

/**
 * A deliberate bug: source edits that break one rule, and the test that must catch it.
 *
 * @param id its id in docs/contributing/rules.md, such as M1, X3 or bug-14
 * @param title a description of the bug
 * @param breaks the rules and known bugs that it represents
 * @param killers the invariants that are expected to catch it
 * @param engine the test engine to run
 * @param argument the engine's argument, such as a fault family or model bounds
 * @param seed a seed that is known to kill it quickly, or 0
 * @param edits the source edits
 */
public record Mutant(
        String id,
        String title,
        String breaks,
        List<String> killers,
        MutantEngine engine,
        String argument,
        long seed,
        List<SourceEdit> edits) {
    /** Copies the lists. */
    public Mutant {
        killers = List.copyOf(killers);
        edits = List.copyOf(edits);
    }
}

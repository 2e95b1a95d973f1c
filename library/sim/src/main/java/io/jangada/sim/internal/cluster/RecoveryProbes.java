package io.jangada.sim.internal.cluster;

import io.jangada.sim.world.Coverage;

import java.util.List;

/**
 * Counts the rare recovery paths that a start takes as coverage probes, by matching the text of
 * recovery's warnings.
 */
final class RecoveryProbes {
    private static final List<WarningProbe> PROBES =
            List.of(
                    new WarningProbe("torn tail", "recovery-torn-tail"),
                    new WarningProbe("torn write in the last batch", "recovery-torn-batch"),
                    new WarningProbe("kept as suspect", "recovery-suspect-entry"),
                    new WarningProbe("its index and term are lost", "recovery-lost-index-and-term"),
                    new WarningProbe("its identifier is missing", "recovery-missing-identifier"),
                    new WarningProbe("one copy is corrupt", "recovery-corrupt-copy"),
                    new WarningProbe("set aside and not used", "recovery-corrupt-snapshot"),
                    new WarningProbe(
                            "a snapshot from another member is awaited", "recovery-lost-snapshot"),
                    new WarningProbe("bytes that are not a record", "recovery-unrecognised-bytes"),
                    new WarningProbe("an identifier is corrupt", "recovery-corrupt-identifier"));

    private RecoveryProbes() {}

    /** A warning that contains {@code text} counts as a hit of the probe with this name. */
    private record WarningProbe(String text, String name) {}

    static void countWarning(String warning, Coverage coverage) {
        for (WarningProbe probe : PROBES) {
            if (warning.contains(probe.text())) {
                coverage.count("probe " + probe.name());
            }
        }
    }
}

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
                    new WarningProbe("torn tail", "start-cuts-a-torn-tail"),
                    new WarningProbe("torn write in the last batch", "start-cuts-a-torn-batch"),
                    new WarningProbe("kept as suspect", "start-keeps-a-suspect-entry"),
                    new WarningProbe("its index and term are lost", "start-has-lost-a-place"),
                    new WarningProbe("its identifier is missing", "start-misses-an-identifier"),
                    new WarningProbe("one copy is corrupt", "start-mends-a-copy"),
                    new WarningProbe("set aside and not used", "start-leaves-a-damaged-snapshot"),
                    new WarningProbe(
                            "a snapshot from another member is awaited",
                            "start-has-lost-a-snapshot"),
                    new WarningProbe("bytes that are not a record", "start-finds-strange-bytes"),
                    new WarningProbe(
                            "an identifier is corrupt", "start-finds-a-damaged-identifier"));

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

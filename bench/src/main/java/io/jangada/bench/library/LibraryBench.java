package io.jangada.bench.library;

import io.jangada.bench.library.LibraryCluster.LibraryProduct;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.PairedMeasurements;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the Jangada library with jraft. Each runs three members in a JVM of its own, and they
 * are measured in the order A B B A. While one is measured, the other only sends heartbeats.
 */
public final class LibraryBench {
    static final List<Integer> IN_FLIGHT = List.of(1, 100, 1000);

    private final double seconds;
    private final double warmUpSeconds;

    public LibraryBench(double seconds, double warmUpSeconds) {
        this.seconds = seconds;
        this.warmUpSeconds = warmUpSeconds;
    }

    public List<LibraryReport.InFlightResult> run(Path directory) throws IOException {
        BenchOutput.progress("starting three members of each library in " + directory);
        try (LibraryProcess ours = LibraryProcess.start(LibraryProduct.JANGADA, directory);
                LibraryProcess theirs = LibraryProcess.start(LibraryProduct.JRAFT, directory)) {
            BenchOutput.progress("warming up");
            ours.run(100, warmUpSeconds);
            theirs.run(100, warmUpSeconds);
            List<LibraryReport.InFlightResult> rows = new ArrayList<>();
            for (int inFlight : IN_FLIGHT) {
                BenchOutput.progress(inFlight + " in flight");
                rows.add(
                        new LibraryReport.InFlightResult(
                                inFlight, measure(inFlight, ours, theirs)));
            }
            BenchOutput.progress("comparing what the members applied");
            BenchOutput.progress(
                    "verified %,d entries of jangada and %,d of jraft on all members"
                            .formatted(ours.verify(), theirs.verify()));
            return rows;
        }
    }

    private PairedMeasurements measure(int inFlight, LibraryProcess a, LibraryProcess b)
            throws IOException {
        List<LoadMeasurement> ours = new ArrayList<>();
        List<LoadMeasurement> theirs = new ArrayList<>();
        ours.add(a.run(inFlight, seconds));
        theirs.add(b.run(inFlight, seconds));
        theirs.add(b.run(inFlight, seconds));
        ours.add(a.run(inFlight, seconds));
        return new PairedMeasurements(ours, theirs);
    }
}

package io.jangada.bench.library;

import io.jangada.bench.library.LibraryCluster.LibraryProduct;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the Jangada library with jraft. Each runs three members in a JVM of its own, and they
 * are measured in the order A B B A. While one is measured, the other only sends heartbeats.
 */
public record LibraryBench(Api api, double seconds, double warmUpSeconds) {
    /** The interface of Jangada that takes the commands, and its counterpart in jraft. */
    public enum Api {
        NODE(LibraryProduct.JANGADA, LibraryProduct.JRAFT),
        RAFT_NODE(LibraryProduct.RAFT_NODE, LibraryProduct.JRAFT),
        RAFT_CLIENT(LibraryProduct.RAFT_CLIENT, LibraryProduct.JRAFT_RPC);

        private final LibraryProduct ours;
        private final LibraryProduct theirs;

        Api(LibraryProduct ours, LibraryProduct theirs) {
            this.ours = ours;
            this.theirs = theirs;
        }
    }

    static final List<Integer> IN_FLIGHT = List.of(1, 100, 1000);

    /** The measurements of both libraries with this many proposals in flight. */
    public record InFlightResult(int inFlight, Paired<LoadMeasurement> pairs) {}

    public List<InFlightResult> run(Path directory) throws IOException, InterruptedException {
        BenchOutput.progress("starting three members of each library in " + directory);
        try (LibraryProcess ours = new LibraryProcess(api.ours, 1, directory);
                LibraryProcess theirs = new LibraryProcess(api.theirs, 1, directory)) {
            BenchOutput.progress("warming up");
            ours.run(100, warmUpSeconds);
            theirs.run(100, warmUpSeconds);
            List<InFlightResult> rows = new ArrayList<>();
            for (int inFlight : IN_FLIGHT) {
                BenchOutput.progress(inFlight + " in flight");
                var pairs = Paired.measure(2, ours, theirs, each -> each.run(inFlight, seconds));
                rows.add(new InFlightResult(inFlight, pairs));
            }
            BenchOutput.progress("comparing what the members applied");
            BenchOutput.progress(
                    "verified %,d entries of jangada and %,d of jraft on all members"
                            .formatted(ours.verify(), theirs.verify()));
            BenchOutput.progress(
                    "%,d proposals of jangada and %,d of jraft failed"
                            .formatted(ours.failures(), theirs.failures()));
            return rows;
        }
    }
}

package io.jangada.bench.library;

import io.jangada.bench.cluster.ChildJvm;
import io.jangada.bench.library.LibraryCluster.LibraryProduct;
import io.jangada.bench.report.LoadMeasurement;

import java.io.IOException;
import java.nio.file.Path;

/** Runs one library's {@link LibraryCluster} and its load in a JVM of their own. */
final class LibraryProcess extends ChildJvm {

    LibraryProcess(LibraryProduct product, int groups, Path directory) throws IOException {
        String[] arguments = {product.name(), Integer.toString(groups), directory.toString()};
        super(product.label, directory, LibraryProcess.class, arguments);
    }

    LoadMeasurement run(int inFlight, double seconds) throws IOException {
        return ask("run " + inFlight + " " + seconds, LoadMeasurement.class);
    }

    /** Checks that all members applied the acknowledged entries, and returns their number. */
    long verify() throws IOException {
        return ask("verify", Long.class);
    }

    long failures() throws IOException {
        return ask("failures", Long.class);
    }

    /** The entry point of the child process. */
    public static void main(String[] arguments) {
        System.setOut(System.err);
        try (LibraryCluster cluster =
                LibraryCluster.start(
                        LibraryProduct.valueOf(arguments[0]),
                        Integer.parseInt(arguments[1]),
                        Path.of(arguments[2]))) {
            LibraryLoad load = new LibraryLoad(cluster);
            load.awaitLeaders();
            ChildJvm.serve(words ->
                    switch (words[0]) {
                        case "verify" -> load.verify();
                        case "failures" -> load.failures();
                        default ->
                                load.run(Integer.parseInt(words[1]), Double.parseDouble(words[2]));
                    });
        } catch (IOException | InterruptedException | RuntimeException failed) {
            ChildJvm.fail(failed);
        }
        System.exit(0);
    }
}

package io.jangada.bench;

import io.jangada.bench.cluster.RunDirectory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.concurrent.Callable;

/** The options and the argument checks that all benchmark commands share. */
@Command(mixinStandardHelpOptions = true)
abstract class BenchCommand implements Callable<Integer> {
    @Mixin RunDirectory folder = new RunDirectory();

    /** Measures and prints the results. An exception becomes a message and exit code 1. */
    abstract void run() throws Exception;

    @Override
    public final Integer call() throws Exception {
        run();
        return 0;
    }

    static void requireFromOneTo(int max, String flag, int value) {
        if (value < 1 || value > max) {
            throw new IllegalArgumentException(
                    "%s must be from 1 to %d, was %d".formatted(flag, max, value));
        }
    }
}

package io.jangada.bench.targets;

import io.jangada.bench.load.ClosedLoopLoad;

import picocli.CommandLine.Option;

/** The options of {@code bench targets} that decide how long it runs. */
public final class TargetLengths {
    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "3",
            description =
                    "Duration of each warm measurement in seconds (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--pairs",
            paramLabel = "N",
            defaultValue = "2",
            description =
                    "Number of measurements of each product under load; the library always gets two"
                            + " (default: ${DEFAULT-VALUE}).")
    int pairs;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "30",
            description =
                    "Seconds of load on Jangada before the first measurement. The library gets a"
                            + " third, and a row with its own cluster half (default:"
                            + " ${DEFAULT-VALUE}).")
    double warmUpSeconds;

    @Option(
            names = "--start-seconds",
            paramLabel = "S",
            defaultValue = "10",
            description =
                    "Duration of the load after a restart in seconds (default: ${DEFAULT-VALUE}).")
    double startSeconds;

    @Option(
            names = "--idle-seconds",
            paramLabel = "S",
            defaultValue = "10",
            description =
                    "Seconds for which idle members settle, and then are measured (default:"
                            + " ${DEFAULT-VALUE}).")
    double idleSeconds;

    @Option(
            names = "--kills",
            paramLabel = "N",
            defaultValue = "5",
            description =
                    "Number of times that each product's leader is killed (default:"
                            + " ${DEFAULT-VALUE}).")
    int kills;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "" + ClosedLoopLoad.KEYS,
            description = "Number of keys with 256-byte values (default: ${DEFAULT-VALUE}).")
    int keys;

    public void validate() {
        requirePositive("--seconds", seconds);
        requirePositive("--pairs", pairs);
        requirePositive("--warmup", warmUpSeconds);
        requirePositive("--start-seconds", startSeconds);
        requirePositive("--idle-seconds", idleSeconds);
        requirePositive("--kills", kills);
        requirePositive("--keys", keys);
    }

    private static void requirePositive(String flag, Number value) {
        if (!(value.doubleValue() > 0) || Double.isInfinite(value.doubleValue())) {
            throw new IllegalArgumentException(flag + " must be positive and finite, was " + value);
        }
    }
}

package io.jangada.cli.command;

import com.google.protobuf.ByteString;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.CommandSpecs;
import io.jangada.cli.command.WriteLoadGenerator.Plan;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.client.internal.ClientTlsConfig;
import io.jangada.client.internal.Endpoint;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

import javax.net.ssl.HttpsURLConnection;

/**
 * Runs {@code check perf} and {@code check datascale}, which put a write load on the cluster,
 * report how it coped, and delete the keys again.
 */
public record CheckCommands(
        Client client,
        List<String> endpoints,
        ClientTlsConfig tls,
        CommandFlags flags,
        CommandConsole console) {
    private static final double MEBIBYTE = 1024 * 1024;

    /** Deleting all written keys can take a long time. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(5);

    /** Shorter, because a user who interrupted the command expects it to exit soon. */
    private static final Duration INTERRUPTED_CLEANUP_TIMEOUT = Duration.ofSeconds(30);

    /** Returns whether the check passed. */
    public boolean run(String command) throws InterruptedException {
        Load load = Load.named(flags.text("--load", "s"));
        String prefix = flags.text("--prefix", "/etcdctl-check-" + command + "/");
        Operation.Get any = Operation.Get.of(Range.prefix(ByteText.toByteString(prefix))).limit(1);
        if (client.get(any).count() > 0) {
            throw new CommandException(
                    "prefix %s has keys. Delete with %s del --prefix %s first"
                            .formatted(ByteText.quote(prefix), CommandSpecs.NAME, prefix));
        }
        return command.equals("perf")
                ? checkPerf(load.perf(ByteText.toByteString(prefix)))
                : checkDataScale(load.dataScale(ByteText.toByteString(prefix)));
    }

    /** The sizes of {@code --load}: {@code perf} uses the rate, and {@code datascale} the keys. */
    record Load(int clients, int perSecond, long keys) {
        static Load named(String name) {
            return switch (name) {
                case "s", "small" -> new Load(50, 150, 10_000);
                case "m", "medium" -> new Load(200, 1000, 100_000);
                case "l", "large" -> new Load(500, 8000, 1_000_000);
                case "xl", "xLarge" -> new Load(1000, 15_000, 3_000_000);
                default -> throw new CommandException("unknown load option " + name);
            };
        }

        Plan perf(ByteString prefix) {
            Duration minute = Duration.ofMinutes(1);
            return new Plan(prefix, 256, 1024, Long.MAX_VALUE, clients, perSecond, minute);
        }

        Plan dataScale(ByteString prefix) {
            int unlimitedRate = 1_000_000_000;
            return new Plan(prefix, 512, 512, keys, clients, unlimitedRate, Duration.ofMinutes(30));
        }
    }

    /** Passes if the cluster sustains the requested rate with low and steady latency. */
    boolean checkPerf(Plan plan) throws InterruptedException {
        console.err(
                "writing %d keys a second for %s\n"
                        .formatted(
                                plan.perSecond(),
                                ByteText.formatDuration(plan.maxDuration().toNanos())));
        WriteLoadGenerator.Statistics statistics = generateLoad(plan);
        cleanUp(plan.prefix());
        boolean passed = checkNoErrors(statistics);
        passed &=
                printVerdict(
                        statistics.perSecond() > 0.9 * plan.perSecond(),
                        "PASS: Throughput is %d writes/s\n",
                        "FAIL: Throughput too low: %d writes/s\n",
                        (long) statistics.perSecond() + 1);
        passed &=
                printVerdict(
                        statistics.slowestSeconds() <= 0.5,
                        "PASS: Slowest request took %fs\n",
                        "Slowest request took too long: %fs\n",
                        statistics.slowestSeconds());
        passed &=
                printVerdict(
                        statistics.stddevSeconds() <= 0.1,
                        "PASS: Stddev is %fs\n",
                        "Stddev too high: %fs\n",
                        statistics.stddevSeconds());
        return printVerdict(passed, "PASS\n", "FAIL\n");
    }

    /**
     * Runs the load. Deletes the keys if interrupted, because the next check refuses to start while
     * they exist.
     */
    private WriteLoadGenerator.Statistics generateLoad(Plan plan) throws InterruptedException {
        try (ShutdownHook _ = ShutdownHook.interruptingCommand()) {
            return WriteLoadGenerator.run(client, plan);
        } catch (InterruptedException stopped) {
            delete(client.withTimeout(INTERRUPTED_CLEANUP_TIMEOUT), plan.prefix());
            throw stopped;
        }
    }

    private static Result.Delete delete(Client cleanupClient, ByteString prefix) {
        return cleanupClient.delete(Operation.Delete.of(Range.prefix(prefix)));
    }

    private boolean printVerdict(
            boolean passed, String passFormat, String failFormat, Object... values) {
        console.out(String.format(Locale.ROOT, passed ? passFormat : failFormat, values));
        return passed;
    }

    private boolean checkNoErrors(WriteLoadGenerator.Statistics statistics) {
        if (statistics.errors().isEmpty()) {
            return true;
        }
        console.out("FAIL: too many errors\n");
        statistics
                .errors()
                .forEach((error, times) ->
                        console.out("FAIL: ERROR(" + error + ") -> " + times + "\n"));
        return false;
    }

    /** Reports how much the resident memory of the first endpoint grows under the load. */
    boolean checkDataScale(Plan plan) throws InterruptedException {
        console.out(
                ("Start data scale check for work load [%d key-value pairs, %d bytes per key-value,"
                                + " %d concurrent clients].\n")
                        .formatted(
                                plan.keys(), plan.keyBytes() + plan.valueBytes(), plan.clients()));
        OptionalDouble before = residentMemoryBytes();
        if (before.isEmpty()) {
            return reportMissingMetric("before");
        }
        WriteLoadGenerator.Statistics statistics = generateLoad(plan);
        OptionalDouble after = residentMemoryBytes();
        cleanUp(plan.prefix());
        if (after.isEmpty()) {
            return reportMissingMetric("after");
        }
        if (!checkNoErrors(statistics)) {
            return false;
        }
        return printVerdict(
                statistics.succeeded() == plan.keys(),
                "PASS: Approximate system memory used : %.2f MB.\n",
                "FAIL: %2$d of %3$d keys were written within %4$s\n",
                (after.getAsDouble() - before.getAsDouble()) / MEBIBYTE,
                statistics.succeeded(),
                plan.keys(),
                ByteText.formatDuration(plan.maxDuration().toNanos()));
    }

    private boolean reportMissingMetric(String when) {
        console.out(
                "FAIL: Could not read process_resident_memory_bytes "
                        + when
                        + " the put operations.\n");
        return false;
    }

    /** Reads the resident memory of the first endpoint from its metrics; empty if unavailable. */
    private OptionalDouble residentMemoryBytes() {
        Endpoint first = Endpoint.parse(endpoints.getFirst());
        if (first.socketPath() != null) {
            console.err(
                    "warning: /metrics is not read over a Unix socket; name a TCP endpoint"
                            + " first\n");
            return OptionalDouble.empty();
        }
        String scheme = tls.isEnabledFor(first) ? "https" : "http";
        URI metrics =
                URI.create("%s://%s:%s/metrics".formatted(scheme, first.host(), first.port()));
        try {
            HttpURLConnection connection = (HttpURLConnection) metrics.toURL().openConnection();
            if (connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(tls.socketFactory());
            }
            connection.setConnectTimeout(5000);
            connection.setReadTimeout(5000);
            try (BufferedReader lines =
                    new BufferedReader(
                            new InputStreamReader(
                                    connection.getInputStream(), StandardCharsets.UTF_8))) {
                return lines.lines()
                        .filter(line -> line.startsWith("process_resident_memory_bytes "))
                        .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                        .findFirst();
            }
        } catch (IOException unreachable) {
            console.err("warning: " + metrics + ": " + unreachable.getMessage() + "\n");
            return OptionalDouble.empty();
        }
    }

    private void cleanUp(ByteString prefix) {
        Client cleanupClient = client.withTimeout(CLEANUP_TIMEOUT);
        long revision = delete(cleanupClient, prefix).header().revision();
        if (flags.isEnabled("--auto-compact")) {
            console.out("Compacting with revision " + revision + "\n");
            cleanupClient.compact(revision, true);
            console.out("Compacted with revision " + revision + "\n");
        }
        if (flags.isEnabled("--auto-defrag")) {
            for (String endpoint : endpoints) {
                console.out("Defragmenting " + ByteText.quote(ByteText.of(endpoint)) + "\n");
                cleanupClient.maintenance().defragment(endpoint);
                console.out("Defragmented " + ByteText.quote(ByteText.of(endpoint)) + "\n");
            }
        }
    }
}

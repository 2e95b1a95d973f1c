package io.jangada.simtools;

import io.jangada.simtools.explore.ModelSizes;
import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.ModelFeature;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.Reductions;
import io.jangada.simtools.explore.search.ModelCheckResult;
import io.jangada.simtools.explore.search.ModelChecker;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;

/** The {@code explore} command: model-checks every interleaving of a few servers, within bounds. */
@Command(
        name = "explore",
        description = {
            "Model-checks the protocol: visits every state that a few servers can reach.",
            "It runs the real protocol code within the given bounds and checks the safety",
            "invariants in each state. Without any bound it checks a built-in list of model",
            "sizes, from small to large."
        },
        footer = {
            "",
            "Examples:",
            "  jangada explore                                   all built-in model sizes",
            "  jangada explore --feature snapshot                those of one feature",
            "  jangada explore --servers 3 --entries 1 --terms 2",
            "",
            "Exit status: 0 if at least one model size was fully explored and no check",
            "failed; otherwise 1. A state count that differs from the recorded one fails."
        },
        mixinStandardHelpOptions = true)
final class ExploreCommand implements Callable<Integer> {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final long PROGRESS_NANOS = 1_000_000_000;
    private static final String FOLDER =
            "tools/simtools/src/main/resources/io/jangada/simtools/explore";

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--feature",
            paramLabel = "NAME",
            description =
                    "What to explore: replication, membership, snapshot, read, failover,"
                            + " readmission, repair, founding, quiescence, transfer, promotion or"
                            + " suspect (default: replication if a bound is given, otherwise all).")
    private @Nullable String feature;

    @Option(
            names = "--requests",
            paramLabel = "N",
            description =
                    "Maximum number of the feature's requests, such as membership changes,"
                            + " snapshots, reads or transfers (default: 1).")
    private int requests = 1;

    @Option(
            names = "--servers",
            paramLabel = "N",
            description = "Number of servers, 1 to 5 (default: 3).")
    private int servers = 3;

    @Option(
            names = "--terms",
            paramLabel = "N",
            description = "Highest term in which a server may campaign (default: 2).")
    private int terms = 2;

    @Option(
            names = "--entries",
            paramLabel = "N",
            description = "Maximum number of commands that clients propose (default: 0).")
    private int entries;

    @Option(
            names = "--crashes",
            paramLabel = "N",
            description = "Maximum number of power cuts, each followed by a restart (default: 0).")
    private int crashes;

    @Option(
            names = "--duplicates",
            paramLabel = "N",
            description = "Maximum number of messages that are delivered twice (default: 0).")
    private int duplicates;

    @Option(
            names = "--drops",
            paramLabel = "N",
            description = "Maximum number of messages lost with a broken connection (default: 0).")
    private int drops;

    @Option(
            names = "--heartbeats",
            paramLabel = "N",
            description = "Maximum number of heartbeats that are delivered (default: 0).")
    private int heartbeats;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = "Stop after this many minutes (default: no limit).")
    private double minutes = Double.MAX_VALUE;

    @Option(
            names = "--no-symmetry",
            description = "Treat states that differ only in server ids as distinct.")
    private boolean noSymmetry;

    @Option(names = "--no-independence", description = "Try independent moves in both orders.")
    private boolean noIndependence;

    @Option(names = "--no-dead", description = "Keep messages that can no longer have an effect.")
    private boolean noDead;

    @Option(names = "--no-idle", description = "Also deliver messages that change nothing.")
    private boolean noIdle;

    @Option(
            names = "--no-silence",
            description = "Model the expiry of leader stickiness as a separate move.")
    private boolean noSilence;

    @Option(
            names = "--no-promises",
            description =
                    "Exchange pre-vote messages instead of assuming that pre-votes are granted.")
    private boolean noPromises;

    @Option(
            names = "--no-hearsay",
            description = "Let servers learn of higher terms only from messages.")
    private boolean noHearsay;

    @Option(
            names = "--no-votes",
            description = "Deliver each vote message once instead of any number of times.")
    private boolean noVotes;

    @Option(
            names = "--no-prompt",
            description = "Allow any move while a server's term and vote are not yet durable.")
    private boolean noPrompt;

    @Option(
            names = "--record",
            description = "Record the state count as the expected one, in " + FOLDER + ".")
    private boolean record;

    LongSupplier nanoTime = System::nanoTime;
    private long startNanos;
    private long lastProgressNanos;

    @Override
    public Integer call() throws IOException {
        startNanos = nanoTime.getAsLong();
        // The bounds are the options that take a whole number.
        boolean allSizes =
                commandLine().getParseResult().matchedOptions().stream()
                        .noneMatch(option -> option.type() == int.class);
        List<ModelBounds> sizes;
        try {
            sizes = allSizes ? builtInSizes() : List.of(bounds());
        } catch (IllegalArgumentException impossible) {
            return fail(String.valueOf(impossible.getMessage()));
        }
        if (!(minutes > 0)) {
            return fail("--minutes must be positive, was " + minutes);
        }
        ModelBounds largest = null;
        for (ModelBounds size : sizes) {
            ModelCheckResult outcome = explore(size);
            List<String> problems = findProblems(size, outcome);
            report(size, outcome, problems);
            if (!problems.isEmpty()) {
                return 1;
            }
            if (!outcome.exhausted()) {
                printLine("time limit reached: " + size + " was not fully explored");
                break;
            }
            largest = size;
        }
        printLine(
                largest == null
                        ? "no model size was fully explored"
                        : "largest model size fully explored: " + largest);
        return largest == null ? 1 : 0;
    }

    private List<ModelBounds> builtInSizes() {
        return ModelSizes.builtIn().sizes().stream()
                .filter(size -> feature == null || size.feature() == feature())
                .toList();
    }

    private ModelFeature feature() {
        return feature == null ? ModelFeature.REPLICATION : ModelFeature.parse(feature);
    }

    private ModelBounds bounds() {
        return new ModelBounds(
                servers,
                terms,
                entries,
                crashes,
                duplicates,
                drops,
                heartbeats,
                feature(),
                requests);
    }

    private Reductions reductions() {
        return new Reductions(
                !noSymmetry,
                !noIndependence,
                !noDead,
                !noIdle,
                !noSilence,
                !noPromises,
                !noHearsay,
                !noVotes,
                !noPrompt);
    }

    private ModelCheckResult explore(ModelBounds size) {
        printLine("exploring " + size);
        ModelChecker explorer = new ModelChecker(size, reductions());
        long start = nanoTime.getAsLong();
        ModelCheckResult outcome =
                explorer.run((states, transitions, waiting, depth) -> {
                    long now = nanoTime.getAsLong();
                    if (now - lastProgressNanos >= PROGRESS_NANOS) {
                        lastProgressNanos = now;
                        printLine(
                                "  %,d states, %,d transitions, %,d queued, depth %d, %.0f states/s"
                                        .formatted(
                                                states,
                                                transitions,
                                                waiting,
                                                depth,
                                                states * NANOS_PER_SECOND / (now - start)));
                    }
                    return now - startNanos < minutes * 60 * NANOS_PER_SECOND;
                });
        double seconds = (nanoTime.getAsLong() - start) / NANOS_PER_SECOND;
        printLine(
                "  %,d distinct states, %,d transitions, depth %d, %.1f s, %.0f states/s"
                        .formatted(
                                outcome.states(),
                                outcome.transitions(),
                                outcome.depth(),
                                seconds,
                                outcome.states() / seconds));
        printLine("  " + explorer.describeTables());
        return outcome;
    }

    private List<String> findProblems(ModelBounds size, ModelCheckResult outcome)
            throws IOException {
        List<String> problems = new ArrayList<>();
        if (outcome.violatedInvariant() != null) {
            problems.add(outcome.violatedInvariant() + " is violated: " + outcome.description());
            return problems;
        }
        if (!outcome.exhausted()) {
            return problems;
        }
        for (MoveKind kind : outcome.missingMoveKinds(size, reductions())) {
            problems.add(
                    "no " + kind + " move was ever made, so this run does not cover its bounds");
        }
        for (String goal : outcome.missedGoals()) {
            problems.add("no move reached " + goal + ", so these bounds do not cover the feature");
        }
        if (outcome.recoveryChecks() == 0) {
            problems.add(
                    "recovery was not checked from any state, so this run does not rule out dead"
                            + " ends");
        }
        if (reductions().equals(Reductions.ALL) && problems.isEmpty()) {
            compare(size, outcome.states(), problems);
        }
        return problems;
    }

    private void compare(ModelBounds size, long states, List<String> problems) throws IOException {
        if (record) {
            Path file = Path.of(System.getProperty("jangada.root", "."), FOLDER, ModelSizes.FILE);
            Files.writeString(file, ModelSizes.withCount(Files.readString(file), size, states));
            printLine("  recorded in " + file);
            return;
        }
        String problem = ModelSizes.builtIn().mismatch(size, states);
        if (problem != null) {
            problems.add(problem);
        }
    }

    private void report(ModelBounds size, ModelCheckResult outcome, List<String> problems) {
        printLine("  moves: " + outcome.moves());
        printLine("  recovery checked from %,d states".formatted(outcome.recoveryChecks()));
        outcome.trace().forEach(this::printLine);
        problems.forEach(problem -> printLine("FAILED " + size + ": " + problem));
    }

    private int fail(String message) {
        commandLine().getErr().println("jangada: explore: " + message);
        return Main.EXIT_FAILURE;
    }

    private void printLine(String text) {
        commandLine().getOut().println(text);
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec, "this command must be started by picocli")
                .commandLine();
    }
}

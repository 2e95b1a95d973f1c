package io.jangada.server.cli;

import io.jangada.api.internal.ProgressLine;
import io.jangada.database.EngineInspection;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.node.storage.Finding;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Inspection;
import io.jangada.node.storage.Manifest;
import io.jangada.raft.Entries;
import io.jangada.raft.HardState;
import io.jangada.raft.Members;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** {@code jangada verify DIR...}: checks the data directories of stopped members for corruption. */
@Command(
        name = "verify",
        description = {
            "Checks the data directory of a stopped member for corruption, without changing it.",
            "Prints a summary of the contents and, for each problem, its location, what the next"
                    + " start will do about it, and what you should do.",
            "The last line for each directory is \"sound\" or \"damaged\"."
        },
        footer =
                "Exit status: 0 if the data is intact; 1 if it is corrupt; 2 for a usage error or a"
                        + " directory that cannot be read.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("SystemOut")
public final class VerifyCommand implements Callable<Integer> {
    /** The exit status after a usage error, or when the directory cannot be inspected. */
    public static final int EXIT_USAGE = 2;

    @Parameters(
            arity = "1..*",
            paramLabel = "DIR",
            description = "Data directory of a stopped member.")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = {"-w", "--write-out"},
            paramLabel = "FORMAT",
            description = "Output format: simple or json (default: simple).")
    private String format = "simple";

    @Option(
            names = "--black-box",
            description = "Also check the flight recorder file (member/blackbox).")
    private boolean withBlackBox;

    @Override
    public Integer call() {
        if (!format.equals("simple") && !format.equals("json")) {
            System.err.println("jangada: -w " + format + " is not one of simple, json");
            return EXIT_USAGE;
        }
        PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        int status = 0;
        List<String> objects = new ArrayList<>();
        for (Path directory : directories) {
            try {
                DataDirectoryReport report =
                        DataDirectoryReport.inspect(
                                directory, withBlackBox, ProgressLine.onStderr());
                status = Math.max(status, report.isCorrupt() ? 1 : 0);
                if (format.equals("json")) {
                    objects.add(json(report));
                } else {
                    print(out, report);
                }
            } catch (StartupException failure) {
                System.err.println("jangada: " + failure.userMessage());
                status = EXIT_USAGE;
            }
        }
        if (format.equals("json")) {
            out.println("[" + String.join(",", objects) + "]");
        }
        out.flush();
        return status;
    }

    private static void print(PrintStream out, DataDirectoryReport report) {
        out.println(report.directory());
        summary(report).forEach((name, value) -> out.printf("  %-14s %s%n", name, value));
        for (Finding finding : report.findings()) {
            RecoveryAdvice advice =
                    RecoveryAdvice.of(finding, report.directory(), report.isOnlyMember());
            boolean isCorruption = finding.isCorruption();
            out.printf("  %-14s %s%n", isCorruption ? "DAMAGED" : "note", finding.what());
            if (finding.effect() != Finding.Effect.NOTED) {
                out.printf("  %-14s at the next start: %s%n", "", advice.atNextStart());
                out.printf("  %-14s what to do: %s%n", "", advice.action());
            }
        }
        out.println(report.isCorrupt() ? "  damaged" : "  sound");
    }

    /**
     * Describes the contents of the directory. The keys are also field names of the JSON output.
     */
    static Map<String, String> summary(DataDirectoryReport report) {
        Map<String, String> summary = new LinkedHashMap<>();
        Inspection storage = report.storage();
        Identity identity = storage.identity();
        if (identity != null) {
            summary.put("member", identity.memberId().toString());
            summary.put("cluster", Long.toHexString(identity.clusterId()));
            summary.put("starts", Long.toString(identity.bootEpoch()));
        }
        HardState state = storage.hardState();
        if (state != null) {
            Object vote = state.votedFor() == null ? "no candidate" : state.votedFor();
            summary.put("vote", "term %d, for %s".formatted(state.currentTerm(), vote));
        }
        Entries log = storage.log();
        if (log != null) {
            summary.put("entries", entries(log));
        }
        Inspection.Place usable = storage.usable();
        if (usable != null) {
            summary.put(
                    "usable", "up to index %d of term %d".formatted(usable.index(), usable.term()));
        }
        for (Manifest snapshot : storage.snapshots()) {
            summary.merge("snapshots", describe(snapshot), (a, b) -> a + "; " + b);
        }
        EngineInspection store = report.store().contents();
        SnapshotCheck snapshot = report.snapshot();
        if (store != null) {
            summary.put(
                    "store",
                    "%d keys at revision %d, up to index %d of term %d, %d bytes on disk"
                            .formatted(
                                    store.keys(),
                                    store.revision(),
                                    store.position().index(),
                                    store.position().term(),
                                    report.store().diskBytes()));
        }
        if (snapshot != null && (store == null || snapshot.revision() > store.revision())) {
            String loads = snapshot.loaded() ? ", which loads" : "";
            summary.put("revision", snapshot.revision() + " in the newest snapshot" + loads);
        } else if (store != null) {
            summary.put("revision", store.revision() + " in the store");
        }
        summary.put("configuration", describe(report, storage.members()));
        summary.put("journal", storage.segments() + " segment files");
        summary.put("bytes", Long.toString(storage.bytes()));
        return summary;
    }

    private static String entries(Entries log) {
        return log.isEmpty()
                ? "none after index " + (log.first() - 1)
                : "%d, index %d to %d, term %d to %d"
                        .formatted(
                                log.count(),
                                log.first(),
                                log.last(),
                                log.term(log.first()),
                                log.term(log.last()));
    }

    private static String describe(Manifest snapshot) {
        return "up to index %d of term %d, %d bytes"
                .formatted(snapshot.index(), snapshot.term(), snapshot.bytes());
    }

    private static String describe(DataDirectoryReport report, @Nullable Members members) {
        ClusterRecord bootstrap = report.bootstrap();
        Members known =
                members == null && bootstrap != null ? bootstrap.initialConfiguration() : members;
        if (known == null || known.voters().isEmpty()) {
            return "none yet";
        }
        return "voters "
                + ids(known.voters())
                + (known.isJoint() ? ", leaving " + ids(known.outgoing()) : "")
                + (known.learners().isEmpty() ? "" : ", learners " + ids(known.learners()));
    }

    private static String ids(Iterable<?> servers) {
        List<String> texts = new ArrayList<>();
        servers.forEach(server -> texts.add(server.toString()));
        return String.join(" ", texts);
    }

    private static String json(DataDirectoryReport report) {
        Map<String, String> summary = summary(report);
        String findings =
                report.findings().stream()
                        .map(finding -> json(finding, report))
                        .collect(Collectors.joining(",", "[", "]"));
        StringBuilder text = new StringBuilder("{");
        text.append("\"directory\":").append(quote(report.directory().toString()));
        text.append(",\"damaged\":").append(report.isCorrupt());
        text.append(",\"starts\":").append(!report.preventsStart());
        Entries log = report.storage().log();
        if (log != null) {
            text.append(",\"first_index\":").append(log.first());
            text.append(",\"last_index\":").append(log.last());
            text.append(",\"entries\":").append(log.count());
        }
        Inspection.Place usable = report.storage().usable();
        if (usable != null) {
            text.append(",\"usable_index\":").append(usable.index());
            text.append(",\"usable_term\":").append(usable.term());
        }
        if (!report.storage().snapshots().isEmpty()) {
            Manifest newest = report.storage().snapshots().getLast();
            text.append(",\"snapshot_index\":").append(newest.index());
        }
        text.append(",\"bytes\":").append(report.storage().bytes());
        EngineInspection store = report.store().contents();
        if (store != null) {
            text.append(",\"store_index\":").append(store.position().index());
            text.append(",\"store_revision\":").append(store.revision());
            text.append(",\"store_keys\":").append(store.keys());
        }
        summary.remove("bytes");
        summary.remove("starts");
        text.append(",\"facts\":{");
        text.append(
                summary.entrySet().stream()
                        .map(fact -> quote(fact.getKey()) + ":" + quote(fact.getValue()))
                        .collect(Collectors.joining(",")));
        return text.append("},\"findings\":").append(findings).append('}').toString();
    }

    private static String json(Finding finding, DataDirectoryReport report) {
        RecoveryAdvice advice =
                RecoveryAdvice.of(finding, report.directory(), report.isOnlyMember());
        return "{\"what\":%s,\"damage\":%b,\"effect\":%s,\"then\":%s,\"do\":%s}"
                .formatted(
                        quote(finding.what()),
                        finding.isCorruption(),
                        quote(finding.effect().toString()),
                        quote(advice.atNextStart()),
                        quote(advice.action()));
    }

    static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> quoted.append('\\').append(c);
                default -> {
                    if (c < ' ') {
                        quoted.append("\\u%04x".formatted((int) c));
                    } else {
                        quoted.append(c);
                    }
                }
            }
        }
        return quoted.append('"').toString();
    }
}

package io.jangada.cli.revert;

import io.jangada.api.internal.ProgressLine;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.RevisionAtRequest;
import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.pairs.PairSource;
import io.jangada.cli.pairs.PairText;
import io.jangada.cli.pairs.StorePairs;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.cli.text.LineBuffer;
import io.jangada.cli.tool.BackupReader;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.client.UnaryCaller;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs {@code revert}: computes the whole difference, and with {@code --yes} then writes it. */
public final class RevertCommand {
    /** The exit status of a revert that has finished, but has skipped keys. */
    private static final int EXIT_SKIPPED = 2;

    private final RevertOptions options;
    private final Path temporaryDirectory;
    private final CommandConsole console;
    private final RevertPrinter printer;
    private final KeySelection keys;
    private final RevertTotals totals = new RevertTotals();

    /** The revision that the difference is computed from. */
    private long base;

    /** The flags with which another run computes the same difference. */
    private String pinFlags = "";

    /** Validates the flags. */
    public RevertCommand(
            CommandFlags flags,
            GlobalFlags settings,
            Map<String, String> environment,
            CommandConsole console) {
        this.options = RevertOptions.of(flags);
        String variable = environment.getOrDefault("TMPDIR", "");
        temporaryDirectory =
                Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
        this.console = console;
        this.keys = KeySelection.of(options.prefixes(), options.patterns());
        settings.requireFormat("simple", "json");
        boolean isJson = settings.format().equals("json");
        this.printer =
                new RevertPrinter(
                        new LineBuffer(console), options, new PairText(settings.hex()), isJson);
    }

    /** Returns the exit status. */
    public int run(Client client) throws InterruptedException {
        try {
            if (!options.apply()) {
                plan(client, _ -> {});
                return 0;
            }
            try (PlanFile plan = new PlanFile(temporaryDirectory)) {
                plan(client, plan::addTransaction);
                apply(client, plan);
            }
            return totals.skipped == 0 ? 0 : EXIT_SKIPPED;
        } catch (CallException failure) {
            if (failure.code().equals("PERMISSION_DENIED")) {
                throw new CommandException(
                        "etcdserver: permission denied; revert must read each prefix, and each"
                            + " pattern up to its first *. --yes must write the keys that differ"
                            + " and the other keys of their leases. --to-time needs root or"
                            + " --from");
            }
            throw failure;
        } finally {
            printer.out().flush();
        }
    }

    /** Prints the difference, and gives its writes to {@code plan}. */
    private void plan(Client client, Consumer<List<KeyWrite>> plan) throws InterruptedException {
        Result.Header cluster = StorePairs.header(client, keys.ranges().getFirst());
        base = StorePairs.resolve("--base-revision", options.baseRevision(), cluster);
        pinFlags = "--base-revision " + base;
        PairSource current =
                pairsAt(client, "--base-revision", base, "preview the difference again without it");
        var planner = new RevertPlanner(client, printer, totals, plan);
        String from = options.from();
        if (from == null) {
            String time = options.toRevision() == 0 ? options.toTime() : null;
            String name = time == null ? "--to-revision" : "that time's revision";
            long revision = time == null ? options.toRevision() : revisionAt(client, time);
            if (StorePairs.resolve(name, revision, cluster) > base) {
                throw new CommandException(
                        "%s %d is after --base-revision %d".formatted(name, revision, base));
            }
            // Another member may have sampled another revision for that time.
            pinFlags += time == null ? "" : " --to-revision " + revision;
            var target = pairsAt(client, name, revision, "read it from a backup with --from");
            printer.start(base, revision);
            planner.run(keys, current, target);
        } else {
            BackupReader.read(
                    new BackupReader.Origin(
                            from, options.keyFile(), options.toRevision(), options.toTime()),
                    Range.between(keys.ranges().getFirst().key(), keys.ranges().getLast().end()),
                    backup -> {
                        if (options.toRevision() == 0 && options.toTime() == null) {
                            // A continuous backup has a newer end by the next run.
                            pinFlags += " --to-revision " + backup.revision();
                        }
                        noteOrigin(backup.clusterId(), cluster.clusterId());
                        printer.start(base, backup.revision());
                        planner.run(keys, current, backup);
                    });
        }
        printer.planned(totals, pinFlags);
    }

    private PairSource pairsAt(Client client, String name, long revision, String advice) {
        String compacted = "%s %d has been compacted; %s".formatted(name, revision, advice);
        return new StorePairs(client, keys.ranges(), revision, compacted);
    }

    private static long revisionAt(Client client, String time) {
        var request = RevisionAtRequest.newBuilder().setEpochSecond(BackupReader.epochSecond(time));
        try {
            var found =
                    new UnaryCaller(client).call(AdminGrpc.getRevisionAtMethod(), request.build());
            if (found.getRevision() > 0) {
                return found.getRevision();
            }
        } catch (CallException failure) {
            if (!failure.code().equals("UNIMPLEMENTED")) {
                throw failure;
            }
        }
        throw new CommandException(
                "the server knows no revision at that time: a member remembers one day since its"
                    + " start, and etcd none; ask another member, or use --to-revision or --from");
    }

    private void noteOrigin(long backupCluster, long cluster) {
        if (backupCluster == 0) {
            console.err(
                    "warning: a backup in etcd's format does not name its cluster; check that it is"
                            + " the right one\n");
        } else if (backupCluster != cluster) {
            console.err(
                    ("warning: the backup is of cluster %x, and this is cluster %x; that is"
                                    + " expected after a restore, and otherwise check the backup"
                                    + " and the endpoints\n")
                            .formatted(backupCluster, cluster));
        }
    }

    @SuppressWarnings("try")
    private void apply(Client client, PlanFile plan) throws InterruptedException {
        long now = StorePairs.header(client, keys.ranges().getFirst()).revision();
        var deleted =
                DeletedKeys.between(client, keys.ranges(), base, totals.creates == 0 ? base : now);
        GuardedWriter writer = new GuardedWriter(client, options, deleted, printer, totals);
        try (ProgressLine progress = ProgressLine.onTerminal(console::err)) {
            plan.forEachTransaction(writes -> {
                long skipped = totals.skipped;
                writer.write(writes);
                if (totals.skipped > skipped) {
                    progress.close(); // Erases the line, which the keys would be appended to.
                }
                printer.out().flush();
                progress.update(this::describeProgress);
            });
        } catch (CallException | CommandException | InterruptedException stopped) {
            console.err(
                    "warning: stopped with %s; to resume, add: %s\n"
                            .formatted(describeProgress(), pinFlags));
            throw stopped;
        }
        printer.applied(totals);
    }

    private String describeProgress() {
        long done = totals.reverted + totals.alreadyReverted;
        return done + " of " + totals.writes() + " keys reverted";
    }
}

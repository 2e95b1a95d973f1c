package io.jangada.cli.revert;

import io.jangada.api.internal.ProgressLine;
import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.pairs.PairSource;
import io.jangada.cli.pairs.StorePairs;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.cli.tool.BackupReader;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Runs {@code revert}: computes the whole difference, and with {@code --yes} then writes it. */
public final class RevertCommand {
    /** The exit status of a revert that has finished, but has skipped keys. */
    private static final int EXIT_SKIPPED = 2;

    private final RevertOptions options;
    private final Map<String, String> environment;
    private final CommandConsole console;
    private final RevertPrinter printer;
    private final Range range;
    private final RevertTotals totals = new RevertTotals();

    /** Validates the flags. */
    public RevertCommand(
            CommandFlags flags,
            GlobalFlags settings,
            Map<String, String> environment,
            CommandConsole console) {
        this.options = RevertOptions.of(flags);
        this.environment = environment;
        this.console = console;
        this.range = Range.prefix(options.prefix());
        settings.requireFormat("simple", "json");
        this.printer =
                settings.format().equals("json")
                        ? new JsonRevertPrinter(console)
                        : new SimpleRevertPrinter(console, options, settings.hex());
    }

    /** Returns the exit status. */
    public int run(Client client) throws InterruptedException {
        try {
            if (!options.apply()) {
                plan(client, (write, startsTransaction) -> {});
                return 0;
            }
            try (PlanFile plan = new PlanFile(temporaryDirectory())) {
                apply(client, plan, plan(client, plan));
            }
            return totals.skipped == 0 ? 0 : EXIT_SKIPPED;
        } catch (CallException failure) {
            if (failure.code().equals("PERMISSION_DENIED")) {
                throw new CommandException(
                        "etcdserver: permission denied; revert must read the whole prefix, and with"
                                + " --yes write the keys that differ and the other keys of their"
                                + " leases");
            }
            throw failure;
        } finally {
            printer.flush();
        }
    }

    private Path temporaryDirectory() {
        String variable = environment.getOrDefault("TMPDIR", "");
        return Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
    }

    /**
     * What another run needs to compute the same difference.
     *
     * @param toRevision 0 if the flags already name a moment
     */
    private record Pin(long baseRevision, long toRevision) {
        String flags() {
            return "--base-revision "
                    + baseRevision
                    + (toRevision == 0 ? "" : " --to-revision " + toRevision);
        }
    }

    /** Prints the difference, and gives its writes to {@code plan}. */
    private Pin plan(Client client, RevertPlanner.Plan plan) throws InterruptedException {
        Result.Header cluster = probe(client, 0);
        long base = options.baseRevision() == 0 ? cluster.revision() : options.baseRevision();
        requireReadable(
                client,
                "--base-revision",
                base,
                cluster,
                "preview the difference again without it");
        Pin pin = new Pin(base, 0);
        String from = options.from();
        if (from == null) {
            long revision = options.toRevision();
            requireReadable(
                    client,
                    "--to-revision",
                    revision,
                    cluster,
                    "read it from a backup with --from");
            if (revision > base) {
                throw new CommandException(
                        "--to-revision %d is after --base-revision %d".formatted(revision, base));
            }
            compare(client, base, revision, pairsAt(client, revision), plan);
        } else {
            var origin =
                    new BackupReader.Origin(
                            from, options.keyFile(), options.toRevision(), options.toTime());
            AtomicLong reached = new AtomicLong();
            BackupReader.read(
                    origin,
                    range,
                    backup -> {
                        reached.set(backup.revision());
                        noteOrigin(backup.clusterId(), cluster.clusterId());
                        compare(client, base, backup.revision(), backup, plan);
                    });
            if (options.toRevision() == 0 && options.toTime() == null) {
                // A continuous backup has a newer end by the next run.
                pin = new Pin(base, reached.get());
            }
        }
        printer.planned(totals, pin.flags());
        printer.flush();
        return pin;
    }

    private PairSource pairsAt(Client client, long revision) {
        return new StorePairs(
                client,
                range,
                revision,
                "revision "
                        + revision
                        + " was compacted while revert was reading it, and nothing was"
                        + " changed; run revert again, with --from if the history is gone");
    }

    private Result.Header probe(Client client, long revision) {
        return client.get(
                        Operation.Get.of(Range.key(range.key()))
                                .atRevision(revision)
                                .countingOnly())
                .header();
    }

    private void requireReadable(
            Client client, String flag, long revision, Result.Header cluster, String advice) {
        if (revision > cluster.revision()) {
            throw new CommandException(
                    "%s %d is in the future; the cluster is at revision %d"
                            .formatted(flag, revision, cluster.revision()));
        }
        try {
            probe(client, revision);
        } catch (CallException failure) {
            if (StorePairs.isCompacted(failure)) {
                throw new CommandException(
                        "%s %d has been compacted; %s".formatted(flag, revision, advice));
            }
            throw failure;
        }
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

    private void compare(
            Client client, long base, long toRevision, PairSource target, RevertPlanner.Plan plan)
            throws InterruptedException {
        printer.start(base, toRevision);
        printer.flush();
        new RevertPlanner(options, new LiveLeases(client), printer, totals, plan)
                .run(pairsAt(client, base), target);
    }

    @SuppressWarnings("try")
    private void apply(Client client, PlanFile plan, Pin pin) throws InterruptedException {
        long until = totals.creates == 0 ? pin.baseRevision : probe(client, 0).revision();
        DeletedKeys deleted = DeletedKeys.between(client, range, pin.baseRevision, until);
        GuardedWriter writer = new GuardedWriter(client, options, deleted, printer, totals);
        try (ProgressLine progress = ProgressLine.onTerminal(console::err)) {
            plan.forEachTransaction(writes -> {
                long skipped = totals.skipped;
                writer.write(writes);
                if (totals.skipped > skipped) {
                    progress.close(); // Erases the line, which the keys would be appended to.
                }
                printer.flush();
                progress.update(this::describeProgress);
            });
        } catch (CallException | CommandException | InterruptedException stopped) {
            console.err(
                    "warning: stopped with %s; to resume, add: %s\n"
                            .formatted(describeProgress(), pin.flags()));
            throw stopped;
        }
        printer.applied(totals);
    }

    private String describeProgress() {
        return (totals.reverted + totals.alreadyReverted)
                + " of "
                + totals.writes()
                + " keys reverted";
    }
}

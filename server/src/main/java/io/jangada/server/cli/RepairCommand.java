package io.jangada.server.cli;

import io.jangada.api.internal.ProgressLine;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.ReadOnlyDisk;
import io.jangada.node.storage.Repair;
import io.jangada.server.config.StartupException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * {@code jangada repair DIR}: discards the corrupt data of a member that has no peer to recover it
 * from.
 */
@Command(
        name = "repair",
        description = {
            "Discards the corrupt data of a stopped single-member cluster, so that the server can"
                + " start with the rest. LOG ENTRIES ARE LOST: copy the directory first, and prefer"
                + " restoring a backup if you have a recent one.",
            "Without --yes, only prints what would be lost."
        },
        footer =
                "Exit status: 0 if the directory was repaired or needs no repair; 1 if it is still"
                    + " corrupt; 2 for a usage error, an I/O error, or a member that has peers.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("SystemOut")
public final class RepairCommand implements Callable<Integer> {
    private static final int EXIT_CORRUPT = 1;

    @Parameters(paramLabel = "DIR", description = "Data directory of the stopped member.")
    private Path directory = Path.of("");

    @Option(names = "--yes", description = "Perform the repair (default: dry run).")
    private boolean yes;

    @Option(
            names = "--force",
            description =
                    "Repair even if the cluster has other members. Entries that this member"
                            + " acknowledged to them may be lost.")
    private boolean force;

    @Override
    public Integer call() {
        try {
            return repair();
        } catch (StartupException failure) {
            System.err.println("jangada: " + failure.userMessage());
            return VerifyCommand.EXIT_USAGE;
        }
    }

    private int repair() throws StartupException {
        DataDirectoryReport report =
                DataDirectoryReport.inspect(directory, false, ProgressLine.onStderr());
        if (!report.preventsStart()) {
            System.out.println(
                    directory + ": nothing to repair; the server can start on this directory");
            return 0;
        }
        if (!report.isRepairable()) {
            System.err.println(
                    "jangada: %s cannot be repaired until this is resolved: %s; run \"jangada verify\" for the remedy"
                            .formatted(directory, report.refusalReason()));
            return EXIT_CORRUPT;
        }
        Repair.Plan plan = plan(report);
        if (!force && !report.isOnlyMember()) {
            throw new StartupException(
                    directory
                            + " belongs to a cluster with other members: remove this member from"
                            + " the cluster and add it again with an empty data directory; --force"
                            + " repairs it anyway, but entries that it acknowledged may be lost");
        }
        print(plan);
        if (plan.impossible() != null || plan.damages().isEmpty()) {
            System.err.println(
                    "jangada: "
                            + directory
                            + " cannot be repaired: "
                            + (plan.impossible() == null
                                    ? report.refusalReason()
                                    : plan.impossible()));
            return EXIT_CORRUPT;
        }
        if (!yes) {
            System.out.println("dry run: nothing was changed; run again with --yes to repair");
            return EXIT_CORRUPT;
        }
        return execute(report);
    }

    private Repair.Plan plan(DataDirectoryReport report) throws StartupException {
        ProgressLine progress = ProgressLine.onStderr();
        try (Disk disk = ReadOnlyDisk.open(directory.resolve("member"), progress::addBytesRead)) {
            return Repair.plan(
                    disk,
                    DataDirectoryReport.expectedIdentity(report.bootstrap()),
                    report.isOnlyMember());
        } catch (IOException failed) {
            throw new StartupException("data directory " + directory + " cannot be read", failed);
        } finally {
            progress.close();
        }
    }

    private int execute(DataDirectoryReport report) throws StartupException {
        try (Disk disk = FileDisk.open(directory.resolve("member"))) {
            Repair.Plan done =
                    Repair.carryOut(
                            disk,
                            DataDirectoryReport.expectedIdentity(report.bootstrap()),
                            report.isOnlyMember());
            if (done.impossible() != null) {
                throw new StartupException(directory + " cannot be repaired: " + done.impossible());
            }
        } catch (IOException failed) {
            throw new StartupException(
                    "data directory "
                            + directory
                            + " cannot be repaired; fix the disk and run the repair again",
                    failed);
        }
        DataDirectoryReport after =
                DataDirectoryReport.inspect(directory, false, ProgressLine.onStderr());
        if (after.preventsStart()) {
            System.err.println(
                    "jangada: "
                            + directory
                            + " still cannot be started after the repair: "
                            + after.refusalReason());
            return EXIT_CORRUPT;
        }
        if (report.isOnlyMember() && !after.isOnlyMember()) {
            System.out.println(
                    "the repair also discarded the configuration that made this the only member:"
                            + " start it once with --force-new-cluster");
        }
        System.out.println(
                "REPAIRED; THE ENTRIES LISTED ABOVE ARE LOST. The discarded data is saved in "
                        + directory.resolve("member")
                        + ", in files named cut-…; you can now start the server");
        return 0;
    }

    private void print(Repair.Plan plan) {
        System.out.println(directory);
        plan.damages().forEach(damage -> System.out.println("  corrupt        " + damage));
        System.out.println("  kept           all entries up to index " + plan.kept());
        System.out.println(
                "  lost           "
                        + (plan.lost() > plan.kept()
                                ? "at least entries %d to %d, and the revisions that they created"
                                        .formatted(plan.kept() + 1, plan.lost())
                                : "no entry, as far as the remaining data shows"));
        plan.aside().forEach(file -> System.out.println("  discarded      " + file));
    }
}

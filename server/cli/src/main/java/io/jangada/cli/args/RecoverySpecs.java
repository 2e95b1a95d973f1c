package io.jangada.cli.args;

import static io.jangada.cli.args.CommandSpecs.NAME;

/** Defines the flags and help of the {@code diff} and {@code recover} commands. */
final class RecoverySpecs {
    private static final String KEY_FILE_HELP =
            "Decrypt backups with the keys in this file (default: none).";

    private RecoverySpecs() {}

    static void addDiff(CommandDefinition root) {
        CommandDefinition diff =
                root.addCommand(
                        "diff",
                        "<a> <b> [key [range_end]]",
                        "Prints the keys whose value or lease differs between two sides.",
                        "A side is a revision of the cluster at --endpoints, or \"now\"; the"
                            + " comma-separated endpoints of another cluster; a backup file; a"
                            + " continuous backup; or the data directory of a stopped member."
                            + " Append @REVISION for an earlier moment, or @TIME to a continuous"
                            + " backup.",
                        "Exits with 0 if the sides are equal, 1 if they differ, and 2 on failure.");
        root.requireFullName(diff);
        diff.addSelector(
                "--prefix",
                "Compare only the keys with this prefix (default: all keys).",
                "<text>");
        diff.addSelector("--backup-key-file", KEY_FILE_HELP, "<file>");
        diff.addExamples(
                NAME + " diff 41 now --prefix app/",
                NAME + " diff backup.db now",
                NAME + " diff a.jangada b.jangada",
                NAME + " diff /backups@2030-01-31T12:00:00Z 10.0.1.1:2379");
    }

    static void addRecover(CommandDefinition root) {
        CommandDefinition recover =
                root.addCommand(
                        "recover",
                        "[copy...]",
                        "Finds the way back to a serving cluster that loses least.",
                        "A copy is a data directory, a backup file, or the directory or"
                            + " s3://BUCKET/PREFIX of --backup-to. A directory's own continuous"
                            + " backup is read without being named. Running members are asked only"
                            + " if --endpoints or ETCDCTL_ENDPOINTS names them. Changes nothing"
                            + " without --yes, and keeps what it replaces in the folder kept-TIME"
                            + " of the data directory.",
                        "Exits with 0 if nothing is to be done or --yes has done its part, 1 if"
                                + " steps remain, and 2 on failure.");
        root.requireFullName(recover);
        recover.addBoolean(
                "--yes", "Repair, force or restore on this host, and print the remaining steps.");
        recover.addSelector(
                "--use",
                "Force this directory or restore this backup, whatever the other copies hold"
                        + " (default: the copy that loses least).",
                "<copy>");
        recover.addBoolean(
                "--keep-revisions",
                "Do not let the revision jump. Clients that remember revisions can then miss"
                        + " changes.");
        recover.addSelector(
                "--backup-key-file",
                "Decrypt backups with the keys in this file (default: the member's).",
                "<file>");
        recover.addSelector(
                "--data-dir",
                "Restore into this directory (default: the only data directory among the copies).",
                "<dir>");
        recover.addSelector(
                "--name",
                "Restore as the member with this name (default: as the data directory records).",
                "<name>");
        recover.addSelector(
                "--initial-cluster",
                "Restore a cluster of these members, as name=URL,name=URL (default: as the data"
                        + " directory records).",
                "<list>");
        recover.addExamples(
                NAME + " --endpoints 10.0.0.1:2379,10.0.0.2:2379 recover",
                NAME + " recover a.jangada /backups backup.db",
                NAME + " recover a.jangada /backups --yes");
    }
}

package io.jangada.cli.args;

import static io.jangada.cli.args.CommandSpecs.NAME;

/**
 * Defines the flags and help of the {@code make-mirror}, {@code revert}, {@code downgrade} and
 * {@code check} commands.
 */
final class ClusterToolSpecs {
    private ClusterToolSpecs() {}

    static void addMakeMirror(CommandDefinition root) {
        CommandDefinition mirror =
                root.addCommand(
                        "make-mirror",
                        "<destination>",
                        "Mirrors keys to another cluster until interrupted.",
                        "Copies the existing keys, then replays every later change. Prints the"
                            + " number of mirrored changes every 30 seconds, and says when it has"
                            + " caught up. Revisions, history, leases, users and roles are not"
                            + " copied. The destination is a comma-separated list of endpoints.");
        mirror.addString(
                "--prefix", "Mirror only the keys with this prefix (default: all keys).", "<text>");
        mirror.addString(
                "--dest-prefix",
                "Replace --prefix with this prefix in the destination (default: keep it).",
                "<text>");
        mirror.addBoolean("--no-dest-prefix", "Remove --prefix from the keys in the destination.");
        mirror.addString(
                "--rev",
                "Skip the initial copy and replay changes from this revision on (default:"
                        + " copy first).",
                "<revision>");
        mirror.addString(
                "--max-txn-ops",
                "Write at most this many changes per transaction (default: 128).",
                "<n>");
        mirror.addString(
                "--dest-user",
                "Log in to the destination as this user (default: no user).",
                "<name[:password]>");
        mirror.addString(
                "--dest-password",
                "Use this password for --dest-user (default: prompt for it).",
                "<text>");
        mirror.addString(
                "--dest-cacert",
                "Verify the destination with the CA certificates in this PEM file (default:"
                        + " the JDK's trust store).",
                "<file>");
        mirror.addString(
                "--dest-cert",
                "Present this client certificate (PEM) to the destination (default: none).",
                "<file>");
        mirror.addString(
                "--dest-key",
                "Use this private key (PEM) for --dest-cert (default: none).",
                "<file>");
        mirror.addBoolean(
                "--dest-insecure-transport",
                "Allow plaintext to a destination without a scheme. With =false, use TLS"
                        + " (default: true).");
        mirror.addExamples(
                NAME + " make-mirror 10.0.1.1:2379",
                NAME + " make-mirror --prefix app/ --dest-prefix copy/ 10.0.1.1:2379");
    }

    static void addRevert(CommandDefinition root) {
        CommandDefinition revert =
                root.addCommand(
                        "revert",
                        "--prefix <text> --to-revision <n>",
                        "Puts keys back as they were, with new writes.",
                        "Prints the difference, and changes nothing without --yes. Skips keys that"
                                + " have changed since the base revision, and keys whose lease is"
                                + " gone. With --yes, exits with 2 if it has skipped any.");
        root.requireFullName(revert);
        revert.addRepeated("--prefix", "Revert the keys with this prefix. Repeatable.", "<text>");
        revert.addRepeated(
                "--pattern",
                "Revert the keys that match: * is any text without a slash, ** any text, and a"
                        + " final slash all keys below. Repeatable.",
                "<text>");
        revert.addBoolean("--only-deleted", "Only create the keys that are missing now.");
        revert.addBoolean("--all-keys", "Revert the whole store, in place of --prefix.");
        revert.addSelector(
                "--to-revision",
                "Go back to this revision (default with --from: the backup's newest).",
                "<n>");
        revert.addSelector(
                "--from",
                "Read a backup file, or the directory or s3://BUCKET/PREFIX of --backup-to"
                        + " (default: the store's history).",
                "<backup>");
        revert.addSelector(
                "--backup-key-file",
                "Decrypt the backup with the keys in this file (default: none).",
                "<file>");
        revert.addSelector(
                "--to-time",
                "Go back to this time, such as 2030-01-31T12:00:00Z (default: use --to-revision).",
                "<time>");
        revert.addSelector(
                "--base-revision",
                "Compute the difference from this revision, which a preview prints (default: the"
                        + " current one).",
                "<n>");
        revert.addBoolean("--yes", "Write the difference.");
        revert.addBoolean(
                "--detach-leases", "Write the keys whose lease is gone as permanent keys.");
        revert.addString(
                "--max-txn-ops",
                "Write at most this many keys per transaction (default: 128).",
                "<n>");
        revert.addString(
                "--max-txn-bytes",
                "Send at most this many bytes per transaction (default: 1048576).",
                "<n>");
        revert.addExamples(
                NAME + " revert --prefix app/ --to-revision 41",
                NAME + " revert --prefix app/ --to-revision 41 --base-revision 57 --yes",
                NAME + " revert --pattern '/registry/*/shop/' --only-deleted --from backup.db",
                NAME + " revert --prefix app/ --from /backups --to-time 2030-01-31T12:00:00Z");
    }

    static void addDowngrade(CommandDefinition root) {
        CommandDefinition downgrade =
                root.addCommand(
                        "downgrade",
                        "validate|enable|cancel",
                        "Prepares an etcd cluster for an older version.",
                        "Jangada does not support this, because it cannot read data written by a"
                            + " newer version. Until the cluster version has risen, start the old"
                            + " release on the same data. After that, only a backup from before the"
                            + " upgrade goes back.");
        downgrade.addCommand("cancel", "", "Cancels a downgrade in progress.");
        downgrade.addCommand("enable", "<version>", "Starts a downgrade to the given version.");
        downgrade.addCommand(
                "validate", "<version>", "Checks that the cluster can be downgraded to a version.");
        downgrade.addExamples(
                NAME + " downgrade validate 3.5",
                NAME + " downgrade enable 3.5",
                NAME + " downgrade cancel");
    }

    static void addCheck(CommandDefinition root) {
        CommandDefinition check =
                root.addCommand("check", "perf|datascale", "Tests the cluster under a write load.");
        addLoadFlags(
                check.addCommand(
                        "datascale",
                        "",
                        "Measures how much memory a number of keys takes.",
                        "Writes the keys, reads the memory use of the first"
                                + " endpoint, and deletes the keys.",
                        "Load s writes 10,000 keys, m 100,000, l 1,000,000"
                                + " and xl 3,000,000, of 1 KiB each."));
        addLoadFlags(
                check.addCommand(
                        "perf",
                        "",
                        "Checks that the cluster sustains a write rate.",
                        "Writes keys for one minute, deletes them, and"
                                + " prints PASS or FAIL for throughput and"
                                + " latency.",
                        "Load s is 150 writes per second, m 1,000, l 8,000 and xl 15,000."));
        check.addExamples(NAME + " check perf --load m", NAME + " check datascale --auto-compact");
    }

    private static void addLoadFlags(CommandDefinition check) {
        check.addString("--load", "Use the load s, m, l or xl (default: s).", "<load>");
        check.addString(
                "--prefix",
                "Write the keys under this prefix, which must be unused (default:"
                        + " /etcdctl-check-"
                        + check.name()
                        + "/).",
                "<text>");
        check.addBoolean("--auto-compact", "Compact the history of all keys afterwards.");
        check.addBoolean("--auto-defrag", "Defragment each endpoint afterwards.");
    }
}

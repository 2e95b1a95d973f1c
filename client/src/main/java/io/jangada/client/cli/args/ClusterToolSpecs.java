package io.jangada.client.cli.args;

import static io.jangada.client.cli.args.CommandSpecs.NAME;
import static io.jangada.client.cli.args.CommandSpecs.addOption;
import static io.jangada.client.cli.args.CommandSpecs.booleanFlag;
import static io.jangada.client.cli.args.CommandSpecs.group;
import static io.jangada.client.cli.args.CommandSpecs.leaf;
import static io.jangada.client.cli.args.CommandSpecs.stringFlag;
import static io.jangada.client.cli.args.CommandSpecs.withExamples;

/**
 * Defines the flags and help of the {@code make-mirror}, {@code downgrade} and {@code check}
 * commands.
 */
final class ClusterToolSpecs {
    private ClusterToolSpecs() {}

    static CommandDefinition makeMirror() {
        CommandDefinition mirror =
                leaf(
                        "make-mirror",
                        "<destination>",
                        "Mirrors keys to another cluster until interrupted.",
                        "Copies the existing keys, then replays every later change. Prints the"
                            + " number of mirrored changes every 30 seconds, and says when it has"
                            + " caught up. Revisions, history, leases, users and roles are not"
                            + " copied. The destination is a comma-separated list of endpoints.");
        addOption(
                mirror,
                stringFlag(
                        "--prefix",
                        "Mirror only the keys with this prefix (default: all keys).",
                        "<text>"));
        addOption(
                mirror,
                stringFlag(
                        "--dest-prefix",
                        "Replace --prefix with this prefix in the destination (default: keep it).",
                        "<text>"));
        addOption(
                mirror,
                booleanFlag(
                        "--no-dest-prefix", "Remove --prefix from the keys in the destination."));
        addOption(
                mirror,
                stringFlag(
                        "--rev",
                        "Skip the initial copy and replay changes from this revision on (default:"
                                + " copy first).",
                        "<revision>"));
        addOption(
                mirror,
                stringFlag(
                        "--max-txn-ops",
                        "Write at most this many changes per transaction (default: 128).",
                        "<n>"));
        addOption(
                mirror,
                stringFlag(
                        "--dest-user",
                        "Log in to the destination as this user (default: no user).",
                        "<name[:password]>"));
        addOption(
                mirror,
                stringFlag(
                        "--dest-password",
                        "Use this password for --dest-user (default: prompt for it).",
                        "<text>"));
        addOption(
                mirror,
                stringFlag(
                        "--dest-cacert",
                        "Verify the destination with the CA certificates in this PEM file (default:"
                                + " the JDK's trust store).",
                        "<file>"));
        addOption(
                mirror,
                stringFlag(
                        "--dest-cert",
                        "Present this client certificate (PEM) to the destination (default: none).",
                        "<file>"));
        addOption(
                mirror,
                stringFlag(
                        "--dest-key",
                        "Use this private key (PEM) for --dest-cert (default: none).",
                        "<file>"));
        addOption(
                mirror,
                booleanFlag(
                        "--dest-insecure-transport",
                        "Allow plaintext to a destination without a scheme. With =false, use TLS"
                                + " (default: true)."));
        return withExamples(
                mirror,
                NAME + " make-mirror 10.0.1.1:2379",
                NAME + " make-mirror --prefix app/ --dest-prefix copy/ 10.0.1.1:2379");
    }

    static CommandDefinition downgrade() {
        return withExamples(
                group(
                                "downgrade",
                                "validate|enable|cancel",
                                "Prepares an etcd cluster for an older version.",
                                "Jangada does not support this, because it cannot read data written"
                                        + " by a newer version. Restore a backup taken before the"
                                        + " upgrade instead.")
                        .addSubcommand(
                                leaf("downgrade cancel", "", "Cancels a downgrade in progress."))
                        .addSubcommand(
                                leaf(
                                        "downgrade enable",
                                        "<version>",
                                        "Starts a downgrade to the given version."))
                        .addSubcommand(
                                leaf(
                                        "downgrade validate",
                                        "<version>",
                                        "Checks that the cluster can be downgraded to a version.")),
                NAME + " downgrade validate 3.5",
                NAME + " downgrade enable 3.5",
                NAME + " downgrade cancel");
    }

    static CommandDefinition check() {
        return withExamples(
                group("check", "perf|datascale", "Tests the cluster under a write load.")
                        .addSubcommand(
                                withLoadFlags(
                                        leaf(
                                                "check datascale",
                                                "",
                                                "Measures how much memory a number of keys takes.",
                                                "Writes the keys, reads the memory use of the first"
                                                        + " endpoint, and deletes the keys.",
                                                "Load s writes 10,000 keys, m 100,000, l 1,000,000"
                                                        + " and xl 3,000,000, of 1 KiB each.")))
                        .addSubcommand(
                                withLoadFlags(
                                        leaf(
                                                "check perf",
                                                "",
                                                "Checks that the cluster sustains a write rate.",
                                                "Writes keys for one minute, deletes them, and"
                                                        + " prints PASS or FAIL for throughput and"
                                                        + " latency.",
                                                "Load s is 150 writes per second, m 1,000, l 8,000"
                                                        + " and xl 15,000."))),
                NAME + " check perf --load m",
                NAME + " check datascale --auto-compact");
    }

    private static CommandDefinition withLoadFlags(CommandDefinition check) {
        addOption(
                check, stringFlag("--load", "Use the load s, m, l or xl (default: s).", "<load>"));
        addOption(
                check,
                stringFlag(
                        "--prefix",
                        "Write the keys under this prefix, which must be unused (default:"
                                + " /etcdctl-check-"
                                + check.name()
                                + "/).",
                        "<text>"));
        addOption(
                check,
                booleanFlag("--auto-compact", "Compact the history of all keys afterwards."));
        addOption(check, booleanFlag("--auto-defrag", "Defragment each endpoint afterwards."));
        return check;
    }
}

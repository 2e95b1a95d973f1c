package io.jangada.cli.args;

import static io.jangada.cli.args.CommandSpecs.NAME;

/** Defines the flags and help of the {@code top} command. */
final class TopSpec {
    private TopSpec() {}

    static void addTo(CommandDefinition root) {
        CommandDefinition top =
                root.addCommand(
                        "top",
                        "",
                        "Shows the busiest prefixes, clients and watchers.",
                        "Adds up the rates of all endpoints. On a terminal it refreshes every two"
                                + " seconds until interrupted; otherwise it prints once. With"
                                + " authentication, it needs the role root. etcd lacks this.");
        root.requireFullName(top); // In etcdctl, "t" means txn.
        top.addBoolean("--cluster", "Use the endpoints of all cluster members.");
        top.addString("--sort-by", "Rank by requests or bytes (default: requests).", "<order>");
        top.addString("--depth", "Group keys by this many folders, 1 to 3 (default: 2).", "<n>");
        top.addString("--limit", "Print this many rows a table, 1 to 100 (default: 10).", "<n>");
        top.addBoolean("--once", "Print once, also on a terminal.");
        top.addExamples(NAME + " top --cluster", NAME + " top --sort-by bytes --depth 3 -w json");
    }
}

package io.jangada.cli.mirror;

import com.google.protobuf.ByteString;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.internal.ClientTlsConfig;

import java.time.Duration;
import java.util.List;

/** Runs {@code make-mirror}, and periodically prints how many changes it has mirrored. */
public record MirrorCommand(
        CommandFlags flags, GlobalFlags settings, CommandConsole console, Duration reportInterval) {
    private static final int DEFAULT_MAX_TXN_OPS = 128;

    static final String NOT_MIRRORED =
            "note: only keys and values are mirrored, not revisions, history, leases, users or"
                    + " roles, so a key with a lease does not expire in the destination by itself;"
                    + " \"snapshot save\" and \"snapshot restore\" keep all of these\n";

    /** The same interval as etcdctl's. */
    public static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

    public void run(Client source) throws InterruptedException {
        flags.requireArguments(1, "make-mirror takes one destination argument");
        ClusterMirror.PrefixMapping prefixes = parsePrefixes();
        long operations = flags.number("--max-txn-ops");
        if (operations < 0 || operations > Integer.MAX_VALUE) {
            throw new CommandException(
                    "--max-txn-ops must be between 0 and "
                            + Integer.MAX_VALUE
                            + ", was "
                            + operations);
        }
        try (Client client = connectToDestination()) {
            MirrorDestination destination =
                    new MirrorDestination(
                            client, new OutageWaiter(console, "--dest-"), prefixes.to());
            run(
                    new ClusterMirror(
                            source,
                            destination,
                            new OutageWaiter(console, "--"),
                            prefixes,
                            flags.number("--rev"),
                            operations == 0 ? DEFAULT_MAX_TXN_OPS : (int) operations));
        }
    }

    private void run(ClusterMirror mirror) throws InterruptedException {
        console.err(NOT_MIRRORED);
        Thread reporter = Thread.ofVirtual().start(() -> reportProgress(mirror));
        try {
            mirror.run(revision ->
                    console.err("caught up with the source at revision " + revision + "\n"));
        } catch (CallException refused) {
            console.err(resumeHint(mirror.nextRevision(), refused));
            throw refused;
        } finally {
            reporter.interrupt();
        }
    }

    private void reportProgress(ClusterMirror mirror) {
        try {
            while (true) {
                Thread.sleep(reportInterval);
                console.out(mirror.mirroredCount() + "\n");
            }
        } catch (InterruptedException interrupted) {
            // The mirror has stopped.
        }
    }

    /** Returns a warning that tells the user how to resume after the failure. */
    private static String resumeHint(long nextRevision, CallException refused) {
        if (refused.code().equals("OUT_OF_RANGE")) {
            return "warning: changes were compacted before they were mirrored; start again with an"
                    + " empty destination\n";
        }
        return nextRevision <= 1
                ? ""
                : "warning: to resume, run again with --rev " + nextRevision + "\n";
    }

    private ClusterMirror.PrefixMapping parsePrefixes() {
        ByteString from = ByteText.toByteString(flags.text("--prefix", ""));
        String to = flags.text("--dest-prefix", "");
        if (flags.isEnabled("--no-dest-prefix")) {
            if (!to.isEmpty()) {
                throw new CommandException(
                        "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time,"
                                + " choose one");
            }
            return new ClusterMirror.PrefixMapping(from, ByteString.EMPTY);
        }
        return new ClusterMirror.PrefixMapping(
                from, to.isEmpty() ? from : ByteText.toByteString(to));
    }

    /**
     * Connects to the destination. Of the global flags, only the timeouts apply to it. Unlike other
     * commands, a mirror runs long enough to meet failovers, so it uses sessions.
     */
    private Client connectToDestination() {
        Client.Builder builder =
                GlobalFlags.clientBuilder(
                                List.of(flags.arguments().getFirst().split(",")), destinationTls())
                        .connectTimeout(settings.dialTimeout())
                        .timeout(settings.commandTimeout());
        GlobalFlags.Login user =
                GlobalFlags.Login.of(
                        flags.text("--dest-user", ""), flags.text("--dest-password", ""));
        if (user != null) {
            user.promptForPassword(console).applyTo(builder);
        }
        return builder.build();
    }

    /** Returns the TLS settings for the destination. */
    public ClientTlsConfig destinationTls() {
        return new ClientTlsConfig(
                GlobalFlags.optionalPath(flags.text("--dest-cacert", "")),
                GlobalFlags.optionalPath(flags.text("--dest-cert", "")),
                GlobalFlags.optionalPath(flags.text("--dest-key", "")),
                false,
                !flags.isEnabled("--dest-insecure-transport", true));
    }
}

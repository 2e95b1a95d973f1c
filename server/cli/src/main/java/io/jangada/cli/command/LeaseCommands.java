package io.jangada.cli.command;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.output.EtcdctlErrors;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.output.SimplePrinter;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeepAlive;
import io.jangada.client.Lease;

import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the {@code lease} commands, with etcdctl's messages. */
public record LeaseCommands(CommandFlags flags, ResultPrinter printer, CommandConsole console) {

    /** Validates the arguments before it sends any request. */
    public void run(String command, Client client) throws InterruptedException {
        switch (command) {
            case "grant" -> {
                long seconds = parseTtlSeconds();
                printer.leaseGranted(callOrFail("grant", () -> client.grantLease(seconds)));
            }
            case "revoke" -> {
                long id = parseLeaseId("lease revoke command needs 1 argument");
                printer.leaseRevoked(id, callOrFail("revoke", () -> client.revokeLease(id)));
            }
            case "timetolive" -> {
                long id = parseLeaseId("lease timetolive command needs lease ID as argument");
                boolean keys = flags.isEnabled("--keys");
                printer.leaseTimeToLive(client.leaseTimeToLive(id, keys), keys);
            }
            case "keep-alive" -> {
                long id = parseLeaseId("lease keep-alive command needs lease ID as argument");
                if (flags.isEnabled("--once")) {
                    printer.leaseRenewed(client.renewLease(id));
                } else {
                    keepAlive(id, client);
                }
            }
            default -> printer.leases(client.leases());
        }
    }

    /**
     * Renews the lease until it is lost, which is a normal exit, or until standard output is
     * closed.
     */
    private void keepAlive(long id, Client client) throws InterruptedException {
        CompletableFuture<RuntimeException> end = new CompletableFuture<>();
        Consumer<Lease> printRenewal =
                lease -> {
                    try {
                        printer.leaseRenewed(lease);
                    } catch (UncheckedIOException closed) {
                        end.complete(closed);
                    }
                };
        try (KeepAlive renewals = client.keepAlive(id, printRenewal)) {
            var _ = renewals.lost().thenAccept(end::complete);
            if (end.join() instanceof UncheckedIOException closed) {
                throw closed;
            }
        } catch (CallException refused) {
            if (!refused.code().equals("NOT_FOUND")) {
                throw refused;
            }
        }
        if (printer instanceof SimplePrinter) {
            console.out("lease %016x expired or revoked.\n".formatted(id));
        }
    }

    private <T> T callOrFail(String verb, Supplier<T> call) {
        try {
            return call.get();
        } catch (CallException failure) {
            String reason = EtcdctlErrors.warnAndFormat(failure, console);
            throw new CommandException("failed to " + verb + " lease (" + reason + ")");
        }
    }

    private long parseTtlSeconds() {
        String text = flags.onlyArgument("lease grant command needs TTL argument");
        return CommandFlags.parseLong(text, 10, error -> "bad TTL (" + error + ")");
    }

    private long parseLeaseId(String usageError) {
        String text = flags.onlyArgument(usageError);
        return CommandFlags.parseLong(
                text, 16, error -> "bad lease ID arg (" + error + "), expecting ID in Hex");
    }
}

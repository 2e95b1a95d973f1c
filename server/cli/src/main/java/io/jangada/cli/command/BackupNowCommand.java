package io.jangada.cli.command;

import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.BackupNowRequest;
import io.jangada.api.jangadapb.BackupNowResponse;
import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.output.StandbyFormatter;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.UnaryCaller;

import java.time.Duration;

/** Runs {@code backup now}. */
public record BackupNowCommand(CommandFlags flags, GlobalFlags settings, CommandConsole console) {
    /** The member reads back a full backup and up to 20,000 files of changes. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

    /** The member gives up first, so that its cause arrives. */
    private static final Duration RESPONSE_TIME = Duration.ofSeconds(3);

    public void run(Client client) {
        flags.requireArguments(0, "backup now command accepts no arguments");
        settings.requireFormat("simple");
        Duration timeout =
                settings.commandTimeoutSet() ? settings.commandTimeout() : DEFAULT_TIMEOUT;
        BackupNowRequest request =
                BackupNowRequest.newBuilder()
                        .setTimeoutMillis(Math.max(1, timeout.toMillis()))
                        .build();
        try {
            BackupNowResponse saved =
                    new UnaryCaller(client.withTimeout(timeout.plus(RESPONSE_TIME)))
                            .callLongRunning(AdminGrpc.getBackupNowMethod(), request);
            console.out(
                    "Saved up to revision %s in %s\n"
                            .formatted(
                                    saved.getRevision(),
                                    StandbyFormatter.printable(saved.getTimeline())));
        } catch (CallException failure) {
            throw switch (failure.code()) {
                case "FAILED_PRECONDITION" ->
                        new CommandException(
                                StandbyFormatter.printable(String.valueOf(failure.getMessage())));
                case "UNIMPLEMENTED" ->
                        new CommandException(
                                "this server has no \"backup now\"; upgrade it, or use \"snapshot"
                                        + " save\"");
                default -> failure;
            };
        }
    }
}

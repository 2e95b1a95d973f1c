package io.jangada.client.cli.command;

import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.api.jangadapb.StandbyPromoteRequest;
import io.jangada.api.jangadapb.StandbyStatusRequest;
import io.jangada.api.jangadapb.StandbyStatusResponse;
import io.jangada.api.jangadapb.StandbyVerifyRequest;
import io.jangada.api.jangadapb.StandbyVerifyResponse;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.cli.args.CommandFlags;
import io.jangada.client.cli.args.GlobalFlags;
import io.jangada.client.cli.output.StandbyFormatter;
import io.jangada.client.cli.text.CommandConsole;
import io.jangada.client.cli.text.CommandException;
import io.jangada.client.internal.UnaryCaller;

import java.time.Duration;
import java.util.Set;
import java.util.function.Function;

/** Runs {@code standby status}, {@code standby verify} and {@code standby promote}. */
public record StandbyCommands(
        CommandFlags flags,
        GlobalFlags settings,
        CommandConsole console,
        Function<Client, UnaryCaller> callers) {
    private static final Duration LONG_RUNNING_TIMEOUT = Duration.ofMinutes(30);
    private static final Set<String> HEALTHY_STATES = Set.of("copying", "following", "promoted");

    /** Returns false if the standby does not follow its source, or differs from it. */
    public boolean run(String command, Client client) {
        flags.requireArguments(0, "standby " + command + " command accepts no arguments");
        if (!isJson() && !settings.format().equals("simple")) {
            throw new CommandException(settings.format() + " not supported as output format");
        }
        try {
            return switch (command) {
                case "status" -> status(callers.apply(client));
                case "verify" -> verify(longRunningCaller(client));
                default -> promote(longRunningCaller(client));
            };
        } catch (CallException failure) {
            throw switch (failure.code()) {
                case "FAILED_PRECONDITION" -> new CommandException(refusalText(failure));
                case "UNIMPLEMENTED" ->
                        new CommandException(
                                "this server has no standby commands; give --endpoints the"
                                        + " standby's members, not the source's");
                default -> failure;
            };
        }
    }

    private boolean status(UnaryCaller caller) {
        StandbyStatusResponse status =
                caller.call(
                        StandbyGrpc.getStatusMethod(), StandbyStatusRequest.getDefaultInstance());
        if (status.getState().equals("none")) {
            throw new CommandException("this cluster is not a standby");
        }
        console.out(isJson() ? StandbyFormatter.json(status) : StandbyFormatter.status(status));
        return HEALTHY_STATES.contains(status.getState());
    }

    private boolean verify(UnaryCaller caller) {
        StandbyVerifyResponse result =
                caller.callLongRunning(
                        StandbyGrpc.getVerifyMethod(), StandbyVerifyRequest.getDefaultInstance());
        console.out(isJson() ? StandbyFormatter.json(result) : StandbyFormatter.comparison(result));
        return result.getDifference().isEmpty();
    }

    private boolean promote(UnaryCaller caller) {
        StandbyPromoteRequest request =
                StandbyPromoteRequest.newBuilder().setForce(flags.isEnabled("--force")).build();
        StandbyStatusResponse status =
                caller.callLongRunning(StandbyGrpc.getPromoteMethod(), request);
        console.out(isJson() ? StandbyFormatter.json(status) : StandbyFormatter.promotion(status));
        return true;
    }

    private UnaryCaller longRunningCaller(Client client) {
        return callers.apply(
                settings.commandTimeoutSet() ? client : client.withTimeout(LONG_RUNNING_TIMEOUT));
    }

    private boolean isJson() {
        return settings.format().equals("json");
    }

    /** Drops the endpoint that the client puts first, because the refusal is the cluster's. */
    private static String refusalText(CallException failure) {
        String message = String.valueOf(failure.getMessage());
        return StandbyFormatter.printable(message.replaceFirst("^(?!etcdserver: )\\S+: ", ""));
    }
}

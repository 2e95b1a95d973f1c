package io.jangada.client.cli.command;

import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.internal.EndpointReport;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.cli.args.CommandFlags;
import io.jangada.client.cli.args.GlobalFlags;
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandConsole;
import io.jangada.client.cli.text.CommandException;
import io.jangada.client.cli.text.ServerProgram;
import io.jangada.client.internal.UnaryCaller;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The client's half of {@code recover}: asks the endpoints, and passes their reports to the
 * server's program, which reads the other copies, decides and acts.
 */
public record RecoverLauncher(
        CommandFlags flags,
        GlobalFlags settings,
        Map<String, String> environment,
        CommandConsole console) {
    private static final int EXIT_TROUBLE = 2;

    /**
     * The program's status for "steps remain". Its 1 may also come from a launcher or a JVM that
     * fails.
     */
    private static final int PROGRAM_STEPS_REMAIN = 10;

    private static final List<String> SWITCHES = List.of("--yes", "--keep-revisions");
    private static final List<String> OPTIONS =
            List.of("--use", "--backup-key-file", "--data-dir", "--name", "--initial-cluster");

    /** The failures in which no server took part. Any other, as of TLS, may hide a leader. */
    private static final Pattern NO_SERVER =
            Pattern.compile("check that the server is running|the host name cannot be resolved");

    /** Returns the exit status. */
    public int run(Function<List<String>, Client> connector, Function<Client, UnaryCaller> callers)
            throws InterruptedException {
        List<String> command = programArguments();
        List<EndpointReport> reports = new ArrayList<>();
        if (hasEndpoints()) {
            // Each endpoint has its own client, so that no login depends on another member.
            List<Client> clients = new ArrayList<>();
            try {
                List<CompletableFuture<EndpointReport>> requests = new ArrayList<>();
                for (String endpoint : settings.endpoints().stream().distinct().toList()) {
                    clients.add(connector.apply(List.of(endpoint)));
                    UnaryCaller caller = callers.apply(clients.getLast());
                    requests.add(
                            CompletableFuture.supplyAsync(
                                    () -> ask(endpoint, caller), Thread::startVirtualThread));
                }
                requests.forEach(request -> reports.add(request.join()));
            } finally {
                clients.forEach(Client::close);
            }
        }
        return runProgram(command, reports);
    }

    /** The default endpoint may be a member of another cluster on this host. */
    private boolean hasEndpoints() {
        return flags.values().containsKey("--endpoints")
                || !environment.getOrDefault("ETCDCTL_ENDPOINTS", "").isEmpty();
    }

    private List<String> programArguments() {
        if (!settings.format().equals("simple")) {
            throw new CommandException(settings.format() + " not supported as output format");
        }
        if (!hasEndpoints()
                && flags.arguments().isEmpty()
                && !flags.values().containsKey("--use")) {
            throw new CommandException("recover needs --endpoints, a data directory or a backup");
        }
        List<String> command = new ArrayList<>(List.of("backup", "recover"));
        SWITCHES.stream().filter(flags::isEnabled).forEach(command::add);
        for (String option : OPTIONS) {
            if (flags.values().containsKey(option)) {
                command.add(option + "=" + requireText(option, flags.text(option, "")));
            }
        }
        command.add("--");
        flags.arguments().forEach(copy -> command.add(requireText("the name of a copy", copy)));
        return command;
    }

    /** An unset shell variable must not name the working directory. */
    private static String requireText(String what, String text) {
        if (text.isBlank()) {
            throw new CommandException(what + " must not be empty");
        }
        return ByteText.decode(text);
    }

    private static EndpointReport ask(String endpoint, UnaryCaller caller) {
        StatusResponse status;
        try {
            status =
                    caller.call(
                            MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        } catch (CallException failure) {
            String message = String.valueOf(failure.getMessage());
            return EndpointReport.failed(endpoint, message, NO_SERVER.matcher(message).find());
        }
        MemberListResponse members;
        try {
            members =
                    caller.call(
                            ClusterGrpc.getMemberListMethod(),
                            MemberListRequest.getDefaultInstance());
        } catch (CallException notReady) {
            members = MemberListResponse.getDefaultInstance();
        }
        return new EndpointReport(endpoint, "", false, status, members);
    }

    @SuppressWarnings("try")
    private int runProgram(List<String> command, List<EndpointReport> reports)
            throws InterruptedException {
        Process program = ServerProgram.start(command, environment);
        try (ShutdownHook hook = ShutdownHook.register(program::destroy)) {
            try (OutputStream input = program.getOutputStream()) {
                EndpointReport.writeAll(reports, input);
            }
            program.getInputStream().transferTo(console.stdout());
            int status = program.waitFor();
            return status == 0 ? 0 : status == PROGRAM_STEPS_REMAIN ? 1 : EXIT_TROUBLE;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } finally {
            program.destroy();
        }
    }
}

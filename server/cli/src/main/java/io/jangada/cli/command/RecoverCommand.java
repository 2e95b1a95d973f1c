package io.jangada.cli.command;

import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.internal.EndpointReport;
import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.text.CommandException;
import io.jangada.cli.tool.RecoveryRun;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.UnaryCaller;
import io.jangada.client.internal.Endpoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Runs {@code recover}: asks the endpoints, and passes their reports to a {@link RecoveryRun}. */
public record RecoverCommand(
        CommandFlags flags, GlobalFlags settings, Map<String, String> environment) {
    private static final List<String> OPTIONS =
            List.of("--use", "--backup-key-file", "--data-dir", "--name", "--initial-cluster");

    /** The failures in which no server has responded. Any other, as of TLS, may hide a leader. */
    private static final Pattern NO_SERVER =
            Pattern.compile("check that the server is running|the host name cannot be resolved");

    /** Returns the exit status. */
    public int run(Function<List<String>, Client> connector) {
        validate();
        List<EndpointReport> reports = new ArrayList<>();
        if (hasEndpoints()) {
            // Each endpoint has its own client, so that no login depends on another member.
            List<Client> clients = new ArrayList<>();
            try {
                List<CompletableFuture<EndpointReport>> requests = new ArrayList<>();
                for (String endpoint : settings.endpoints().stream().distinct().toList()) {
                    clients.add(connector.apply(List.of(endpoint)));
                    UnaryCaller caller = new UnaryCaller(clients.getLast());
                    requests.add(
                            CompletableFuture.supplyAsync(
                                    () -> ask(endpoint, caller), Thread::startVirtualThread));
                }
                requests.forEach(request -> reports.add(request.join()));
            } finally {
                clients.forEach(Client::close);
            }
        }
        return new RecoveryRun(flags, environment).run(reports);
    }

    /** The default endpoint may be a member of another cluster on this host. */
    private boolean hasEndpoints() {
        return flags.values().containsKey("--endpoints")
                || !environment.getOrDefault("ETCDCTL_ENDPOINTS", "").isEmpty();
    }

    private void validate() {
        settings.requireFormat("simple");
        if (!hasEndpoints()
                && flags.arguments().isEmpty()
                && !flags.values().containsKey("--use")) {
            throw new CommandException("recover needs --endpoints, a data directory or a backup");
        }
        for (String option : OPTIONS) {
            if (flags.values().containsKey(option)) {
                requireText(option, flags.text(option, ""));
            }
        }
        flags.arguments().forEach(copy -> requireText("the name of a copy", copy));
    }

    /** An unset shell variable must not name the working directory. */
    private static void requireText(String what, String text) {
        if (text.isBlank()) {
            throw new CommandException(what + " must not be empty");
        }
    }

    private EndpointReport ask(String endpoint, UnaryCaller caller) {
        StatusResponse status;
        try {
            status =
                    caller.call(
                            MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        } catch (CallException failure) {
            String message = String.valueOf(failure.getMessage());
            boolean isDown = NO_SERVER.matcher(message).find() && !acceptsConnection(endpoint);
            return EndpointReport.failed(endpoint, message, isDown);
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

    /** A member that hangs responds to nothing, but its host still accepts connections for it. */
    private boolean acceptsConnection(String text) {
        Endpoint endpoint = Endpoint.parse(text);
        String socketPath = endpoint.socketPath();
        SocketAddress address =
                socketPath == null
                        ? new InetSocketAddress(endpoint.host(), endpoint.port())
                        : UnixDomainSocketAddress.of(socketPath);
        try (SocketChannel channel =
                socketPath == null
                        ? SocketChannel.open()
                        : SocketChannel.open(StandardProtocolFamily.UNIX)) {
            if (socketPath == null) {
                channel.socket().connect(address, (int) settings.dialTimeout().toMillis());
            } else {
                channel.configureBlocking(false);
                channel.connect(address);
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}

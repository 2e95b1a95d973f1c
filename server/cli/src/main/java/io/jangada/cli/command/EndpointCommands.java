package io.jangada.cli.command;

import io.jangada.api.internal.EndpointReport;
import io.jangada.cli.output.EtcdctlErrors;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.output.ResultPrinter.EndpointHealth;
import io.jangada.cli.output.ResultPrinter.EndpointStatus;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Maintenance;
import io.jangada.client.MemberStatus;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.VersionedStatus;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs the commands that address each endpoint separately: {@code endpoint status}, {@code health}
 * and {@code hashkv}, {@code defrag} and {@code move-leader}. Results are printed in the order of
 * the endpoints.
 */
public record EndpointCommands(Client client, List<String> endpoints, CommandConsole console) {

    /** The read that tests an endpoint's health. The key need not exist. */
    private static final Operation.Get HEALTH_PROBE = Operation.Get.of(Range.key("health"));

    /** How long an unhealthy endpoint has to give its reason. */
    private static final long REASON_WAIT_MILLIS = 500;

    /** Prints the status of each endpoint. Returns whether all of them responded. */
    public boolean status(ResultPrinter printer) {
        List<CompletableFuture<VersionedStatus>> requests =
                endpoints.stream().map(client.async()::versionedStatus).toList();
        List<EndpointStatus> results = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            String endpoint = endpoints.get(i);
            try {
                results.add(new EndpointStatus(ByteText.of(endpoint), await(requests.get(i))));
            } catch (CallException failure) {
                reportFailure("status", endpoint, failure);
            }
        }
        printer.endpointStatuses(results);
        return results.size() == endpoints.size();
    }

    /**
     * Finds the leader among the endpoints and transfers its leadership. Returns the old leader's
     * ID.
     */
    public long moveLeader(long targetId) {
        List<CompletableFuture<MemberStatus>> requests =
                endpoints.stream().map(client.async()::status).toList();
        CallException lastFailure = null;
        for (int i = 0; i < requests.size(); i++) {
            try {
                MemberStatus status = await(requests.get(i));
                if (status.leader() == status.header().memberId()) {
                    client.pinnedTo(endpoints.get(i)).moveLeader(targetId);
                    return status.leader();
                }
            } catch (CallException.NotLeader lostLeadership) {
                throw lostLeadership;
            } catch (CallException failure) {
                lastFailure = failure;
            }
        }
        if (lastFailure != null) {
            throw lastFailure;
        }
        throw new CommandException(
                "no leader endpoint given at [" + String.join(" ", endpoints) + "]");
    }

    /** Prints the health of each endpoint. Returns whether all of them are healthy. */
    public boolean health(ResultPrinter printer) {
        List<CompletableFuture<EndpointHealth>> requests =
                endpoints.stream().map(this::healthAsync).toList();
        List<EndpointHealth> results = requests.stream().map(EndpointCommands::await).toList();
        printer.endpointHealths(results);
        return results.stream().allMatch(result -> result.error() == null);
    }

    /** Prints the hash of each endpoint that responds, then throws the last failure, if any. */
    public void hashKv(ResultPrinter printer, long revision) {
        List<ResultPrinter.EndpointHash> results = new ArrayList<>();
        String lastError = "";
        for (String endpoint : endpoints) {
            try {
                Maintenance.Sum hash = client.maintenance().hashKv(endpoint, revision);
                results.add(new ResultPrinter.EndpointHash(ByteText.of(endpoint), hash));
            } catch (CallException failure) {
                lastError = reportFailure("hash", endpoint, failure);
            }
        }
        printer.endpointHashes(results);
        if (!lastError.isEmpty()) {
            throw new CommandException(lastError);
        }
    }

    /**
     * Defragments one endpoint at a time, because an etcd member serves no requests meanwhile.
     * Returns whether all succeeded.
     */
    public boolean defragment() {
        boolean allSucceeded = true;
        for (String endpoint : endpoints) {
            long startNanos = System.nanoTime();
            try {
                client.maintenance().defragment(endpoint);
                console.out(
                        "Finished defragmenting etcd member[%s]. took %s\n"
                                .formatted(ByteText.of(endpoint), elapsedSince(startNanos)));
            } catch (CallException failure) {
                allSucceeded = false;
                console.err(
                        "Failed to defragment etcd member[%s]. took %s. (%s)\n"
                                .formatted(
                                        ByteText.of(endpoint),
                                        elapsedSince(startNanos),
                                        EtcdctlErrors.warnAndFormat(failure, console)));
            }
        }
        return allSucceeded;
    }

    /** Returns the reason that it printed. */
    private String reportFailure(String what, String endpoint, CallException failure) {
        String reason = EtcdctlErrors.warnAndFormat(failure, console);
        String name = ByteText.of(endpoint);
        console.err("Failed to get the %s of endpoint %s (%s)\n".formatted(what, name, reason));
        return reason;
    }

    /** Waits for the future, and rethrows a {@link CallException} unwrapped. */
    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof CallException failure ? failure : wrapped;
        }
    }

    private static String elapsedSince(long startNanos) {
        return ByteText.formatDuration(System.nanoTime() - startNanos);
    }

    private CompletableFuture<EndpointHealth> healthAsync(String endpoint) {
        Client pinned = client.pinnedTo(endpoint);
        long startNanos = System.nanoTime();
        return pinned.async()
                .get(HEALTH_PROBE)
                .handle((ignored, error) -> describeProbeFailure(error))
                .thenCompose(problem ->
                        problem.isEmpty()
                                ? findAlarms(pinned, endpoint)
                                : withReason(endpoint, problem))
                .thenApply(problem ->
                        new EndpointHealth(
                                ByteText.of(endpoint),
                                System.nanoTime() - startNanos,
                                problem.isEmpty() ? null : problem));
    }

    /**
     * A read may succeed while no write does. Only the status has what is not an alarm of etcd's.
     */
    private CompletableFuture<String> findAlarms(Client pinned, String endpoint) {
        return pinned.async()
                .alarms()
                .handle(EndpointCommands::describeAlarms)
                .thenCombine(statusErrors(endpoint), EndpointCommands::join);
    }

    /** A read's error is the same for every cause, so this adds the reason from the status. */
    private CompletableFuture<String> withReason(String endpoint, String problem) {
        return statusErrors(endpoint)
                .thenApply(reasons -> join(problem, reasons))
                .completeOnTimeout(problem, REASON_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the empty string if the call fails, as it does for lack of a login. */
    private CompletableFuture<String> statusErrors(String endpoint) {
        return client.async()
                .status(endpoint)
                .thenApply(status ->
                        status.errors().stream()
                                .filter(error ->
                                        error.startsWith("not ready: ")
                                                || EndpointReport.isHistoryAlarm(error))
                                .map(ByteText::of)
                                .collect(Collectors.joining("; ")))
                .exceptionally(ignored -> "");
    }

    private static String join(String one, String other) {
        return one.isEmpty() || other.isEmpty() ? one + other : one + "; " + other;
    }

    /**
     * Describes why the probe failed; empty if the endpoint is healthy. "Permission denied" counts
     * as healthy, because that response also needed a quorum.
     */
    private String describeProbeFailure(@Nullable Throwable error) {
        return switch (error) {
            case null -> "";
            case CallException failure when failure.code().equals("PERMISSION_DENIED") -> "";
            case CallException failure -> EtcdctlErrors.warnAndFormat(failure, console);
            default -> ByteText.of(String.valueOf(error.getMessage()));
        };
    }

    /**
     * Describes the active alarms; empty if there are none, or the server does not offer or permit
     * the call.
     */
    private static String describeAlarms(
            Maintenance.@Nullable Alarms alarms, @Nullable Throwable error) {
        if (error instanceof CallException failure
                && (failure.code().equals("UNIMPLEMENTED")
                        || failure.code().equals("PERMISSION_DENIED"))) {
            return "";
        }
        if (alarms == null) {
            return "Unable to fetch the alarm list";
        }
        return alarms.alarms().isEmpty()
                ? ""
                : alarms.alarms().stream()
                        .map(Maintenance.Alarm::name)
                        .collect(Collectors.joining(" ", "Active Alarm(s): ", " "));
    }
}

package io.jangada.embedded.internal.group;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.group.HostRequest.Response;
import io.jangada.embedded.internal.group.HostRequest.Step;
import io.jangada.embedded.internal.host.HostEnvironment;
import io.jangada.embedded.internal.host.RetryLoop;
import io.jangada.embedded.internal.member.RaftExceptions;
import io.jangada.embedded.internal.member.RequestGate;
import io.jangada.node.storage.Disk;
import io.jangada.raft.Bytes;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.mux.SharedSockets;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Carries {@link HostRequest}s between hosts. It never blocks, and is thread-safe. */
public record HostCalls(
        HostSettings settings,
        SharedSockets sockets,
        RequestGate gate,
        Function<HostRequest, CompletableFuture<Response>> local) {
    /** Above the sum of the timeouts within a move. A silent host fails a call much earlier. */
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

    /** Together they outlast the pause before a link to a restarted host is tried again. */
    private static final Duration RECONNECT_WAIT = Duration.ofSeconds(3);

    private static final int ATTEMPTS_MIN = 3;
    private static final long RETRY_MILLIS = 100;

    CompletableFuture<Response> describe(String host, long group) {
        return call(host, Step.DESCRIBE, CatalogEntry.absent(group));
    }

    /** For a host that may well be dead, which then counts as having no replica. */
    CompletableFuture<Response> describeIfReachable(String host, long group) {
        CatalogEntry absent = CatalogEntry.absent(group);
        return attempt(new HostRequest(Step.DESCRIBE, settings.url(), host, absent, "", ""))
                .exceptionally(unreachable -> new Response(absent, false, ""));
    }

    CompletableFuture<Response> call(String host, Step step, CatalogEntry entry) {
        return call(new HostRequest(step, settings.url(), host, entry, "", ""));
    }

    /** Fails only with a {@link RaftException}. */
    CompletableFuture<Response> call(HostRequest request) {
        return retry(request, gate.environment().clock().now(), 1);
    }

    private CompletableFuture<Response> retry(HostRequest request, long startNanos, int attempts) {
        return attempt(request)
                .exceptionallyCompose(thrown -> {
                    Throwable failure = RetryLoop.unwrap(thrown);
                    if (failure instanceof RaftException refusal) {
                        throw refusal;
                    }
                    HostEnvironment environment = gate.environment();
                    if (attempts >= ATTEMPTS_MIN
                            && environment.clock().now() - startNanos > RECONNECT_WAIT.toNanos()) {
                        throw RaftExceptions.of(
                                FailureReason.TIMED_OUT,
                                "host %s does not respond about group %d; call again once it does: %s"
                                        .formatted(
                                                PeerUrls.toAddress(request.receiver()),
                                                request.entry().group(),
                                                failure.getMessage()),
                                request.step() != Step.DESCRIBE && request.step() != Step.CHECK,
                                failure);
                    }
                    CompletableFuture<Void> pause = new CompletableFuture<>();
                    var unused =
                            environment
                                    .timer()
                                    .schedule(
                                            () -> pause.complete(null),
                                            RETRY_MILLIS,
                                            TimeUnit.MILLISECONDS);
                    return pause.thenCompose(none -> retry(request, startNanos, attempts + 1));
                });
    }

    private CompletableFuture<Response> attempt(HostRequest request) {
        RaftException stopped = gate.stopped();
        if (stopped != null) {
            return CompletableFuture.failedFuture(RaftExceptions.asUnknown(stopped));
        }
        if (request.receiver().equals(settings.url())) {
            return local.apply(request)
                    .exceptionally(failure -> {
                        throw describeFailure(failure);
                    });
        }
        return sockets.ask(PeerUrls.parse(request.receiver()), request.encode(), CALL_TIMEOUT)
                .thenApply(Response::decode);
    }

    /** Serves another host's request. */
    CompletableFuture<Bytes> serve(Bytes bytes, @Nullable X509Certificate caller) {
        return CompletableFuture.completedFuture(bytes)
                .thenApply(HostRequest::decode)
                .thenCompose(request -> local.apply(authorize(request, caller)))
                .thenApply(Response::encode)
                .exceptionally(failure -> Response.encodeFailure(describeFailure(failure)));
    }

    private HostRequest authorize(HostRequest request, @Nullable X509Certificate caller) {
        PeerTls tls = settings.tls();
        if (tls != null
                && caller != null
                && !tls.proof().test(caller, PeerUrls.parse(request.sender()).host())) {
            throw RaftExceptions.of(
                    FailureReason.INVALID,
                    "the caller's certificate does not name the host of "
                            + Arguments.quote(request.sender()));
        }
        if (!request.receiver().equals(settings.url())) {
            throw RaftExceptions.of(
                    FailureReason.INVALID,
                    "it must be named by this address, not by "
                            + Arguments.quote(PeerUrls.toAddress(request.receiver())));
        }
        return request;
    }

    /** Names this host in a failure that has happened here. */
    public RaftException describeFailure(Throwable thrown) {
        Throwable failure = RetryLoop.unwrap(thrown);
        String where = "host " + settings.address() + ": ";
        String message = where + failure.getMessage();
        return switch (failure) {
            case RaftException raft ->
                    String.valueOf(raft.getMessage()).startsWith("host ")
                            ? raft
                            : RaftExceptions.of(
                                    raft.reason(),
                                    message,
                                    raft.mayHaveTakenEffect(),
                                    raft.getCause());
            case GroupCatalog.ConflictException conflict ->
                    RaftExceptions.of(FailureReason.INVALID, message, false, conflict);
            case Disk.NoSpace full ->
                    RaftExceptions.of(FailureReason.NO_SPACE, message, true, full);
            default -> RaftExceptions.of(FailureReason.STOPPED, where + failure, true, failure);
        };
    }
}

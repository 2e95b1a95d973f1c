package io.jangada.embedded.internal.client;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.RaftClient;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.internal.host.RetryLoop;
import io.jangada.embedded.internal.member.RaftExceptions;
import io.jangada.embedded.internal.remote.ClientRequest;
import io.jangada.embedded.internal.remote.ClientResponse;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.RequestTracker;
import io.jangada.node.session.SessionLimits;
import io.jangada.transport.internal.rpc.ClientCallServer;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The attempts of one command or query of a {@link RaftClient}, whose event loop owns it. */
public final class RemoteRequest {
    private static final Duration FIRST_ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    /** Long enough for a connection that is being replaced to end. */
    private static final long CONNECTION_LIMIT_PATIENCE_NANOS = Duration.ofSeconds(1).toNanos();

    private record Slot(RequestTracker session, RequestId id) {}

    private final RemoteGroup group;
    private final ClientRequest request;

    /** Short, to leave a frozen member soon. It doubles, so that a slow request succeeds too. */
    private Duration attemptTimeout = FIRST_ATTEMPT_TIMEOUT;

    private @Nullable RetryLoop<ClientResponse.Success> retries;
    private @Nullable Slot slot;
    private @Nullable CompletableFuture<?> lastAttempt;
    private boolean mayBeApplied;
    private @Nullable Long firstRefusedNanos;

    public RemoteRequest(RemoteGroup group, ClientRequest request) {
        this.group = group;
        this.request = request;
    }

    public CompletableFuture<ClientResponse.Success> run(
            Duration timeout, RetryLoop.Policy policy) {
        SendWindow.Permit permit = group.enqueue(request);
        return RetryLoop.<ClientResponse.Success>run(
                        timeout,
                        policy,
                        loop -> {
                            retries = loop;
                            return permit.granted().thenCompose(granted -> attempt(loop));
                        })
                .whenComplete((response, failure) -> {
                    releaseSlot();
                    if (lastAttempt == null) {
                        permit.release();
                    } else {
                        group.releaseAfter(lastAttempt, permit);
                    }
                });
    }

    public void abort(RaftException failure) {
        Objects.requireNonNull(retries).fail(failure);
    }

    private CompletableFuture<ClientResponse.Success> attempt(
            RetryLoop<ClientResponse.Success> loop) {
        CompletableFuture<ClientResponse.Success> response;
        if (request.kind() == ClientRequest.Kind.PROPOSE) {
            CompletableFuture<RequestTracker> session =
                    slot == null
                            ? group.session(attemptTimeout)
                            : CompletableFuture.completedFuture(slot.session());
            response =
                    session.thenCompose(
                            open -> group.target().thenCompose(port -> propose(loop, open, port)));
        } else {
            response =
                    group.target().thenCompose(port -> group.call(port, request, attemptTimeout));
        }
        lastAttempt = response;
        return response.exceptionallyCompose(
                thrown -> CompletableFuture.failedFuture(onFailure(RetryLoop.unwrap(thrown))));
    }

    private CompletableFuture<ClientResponse.Success> propose(
            RetryLoop<?> loop, RequestTracker session, String port) {
        loop.beginWrite(); // First, because a request that has ended would never release a slot.
        if (slot == null) {
            RequestId id = session.tryBegin();
            if (id == null) {
                throw RaftExceptions.of(
                        FailureReason.BUSY,
                        "the client's oldest pending command is %d commands behind"
                                .formatted(SessionLimits.WINDOW));
            }
            slot = new Slot(session, id);
        }
        return group.call(port, request.withId(slot.id()), attemptTimeout);
    }

    /** Returns the failure for the retry loop to judge. */
    private RaftException onFailure(Throwable thrown) {
        if (!(thrown instanceof RaftException failure)) {
            return RaftExceptions.of(
                    FailureReason.INVALID,
                    "the request has failed: " + thrown,
                    slot != null,
                    thrown);
        }
        mayBeApplied |= failure.mayHaveTakenEffect();
        // A command that may be applied keeps trying, to learn its outcome.
        if (failure.getCause() instanceof GroupSearch.ConnectionLimitException && !mayBeApplied) {
            if (firstRefusedNanos == null) {
                firstRefusedNanos = System.nanoTime();
            } else if (System.nanoTime() - firstRefusedNanos > CONNECTION_LIMIT_PATIENCE_NANOS) {
                abort(failure);
            }
        }
        if (failure.reason() == FailureReason.TIMED_OUT) {
            attemptTimeout =
                    Collections.min(
                            List.of(attemptTimeout.multipliedBy(2), ClientCallServer.TIMEOUT_MAX));
        }
        if (failure.reason() == FailureReason.SESSION_EXPIRED && slot != null) {
            group.onExpired(slot.id().session());
            // A new session would not recognise a command that the old one has applied.
            if (!mayBeApplied) {
                releaseSlot();
                return RaftExceptions.of(
                        FailureReason.BUSY, "the session has expired, and no new one is open yet");
            }
        }
        return failure;
    }

    private void releaseSlot() {
        if (slot != null) {
            slot.session().complete(slot.id());
            slot = null;
        }
    }
}

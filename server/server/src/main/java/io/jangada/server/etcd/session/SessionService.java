package io.jangada.server.etcd.session;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.api.jangadapb.SessionCheckRequest;
import io.jangada.api.jangadapb.SessionCheckResponse;
import io.jangada.api.jangadapb.SessionCloseRequest;
import io.jangada.api.jangadapb.SessionCloseResponse;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.jangadapb.SessionOpenRequest;
import io.jangada.api.jangadapb.SessionOpenResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.StateMemory;
import io.jangada.frontend.memory.StateMemory.Use;
import io.jangada.node.CloseSessionOutcome;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.SessionErrors;
import io.jangada.server.etcd.rpc.SessionHeaderParser;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.StateCosts;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Jangada's Session service. With authentication, any user may open and close a session. */
public record SessionService(RequestExecutor executor) implements SessionGrpc.AsyncService {

    @Override
    public void open(SessionOpenRequest request, StreamObserver<SessionOpenResponse> out) {
        CallContext call = CallContext.current();
        EtcdError.throwIfRefused(executor.checkAuthenticated(call.caller()));
        if (executor.replica().standby().forwards()) {
            throw Status.UNIMPLEMENTED
                    .withDescription("jangada: a standby that forwards writes opens no sessions")
                    .asRuntimeException();
        }
        long ttl =
                request.getTTL() == 0
                        ? SessionMetadata.TTL_SECONDS_DEFAULT
                        : Math.clamp(
                                request.getTTL(),
                                SessionMetadata.TTL_SECONDS_MIN,
                                SessionMetadata.TTL_SECONDS_MAX);
        StateMemory state = executor.stateMemory();
        StateMemory.Growth growth = state.tryGrow(Use.SESSIONS, StateCosts.SESSION_BYTES);
        if (growth == null) {
            throw SessionErrors.busy(state.describeShortage(Use.SESSIONS));
        }
        CompletableFuture<?> _ =
                executor.replica()
                        .node()
                        .openSession(Duration.ofSeconds(ttl))
                        .whenComplete((_, _) -> growth.close())
                        .thenAcceptAsync(outcome -> respond(outcome, ttl, out), call);
    }

    private void respond(
            OpenSessionOutcome outcome, long ttl, StreamObserver<SessionOpenResponse> out) {
        switch (outcome) {
            case OpenSessionOutcome.Opened(SessionId id) ->
                    executor.respond(
                            out,
                            SessionOpenResponse.newBuilder()
                                    .setID(id.toString())
                                    .setTTL(ttl)
                                    .setWindow(SessionLimits.WINDOW)
                                    .build());
            case OpenSessionOutcome.Rejected(var error) -> out.onError(SessionErrors.of(error));
            case OpenSessionOutcome.Failed(var why) -> out.onError(EtcdError.of(why).exception());
        }
    }

    @Override
    public void close(SessionCloseRequest request, StreamObserver<SessionCloseResponse> out) {
        CallContext call = CallContext.current();
        EtcdError.throwIfRefused(executor.checkAuthenticated(call.caller()));
        SessionId id = SessionHeaderParser.parseId("ID", request.getID());
        CompletableFuture<?> _ =
                executor.replica()
                        .node()
                        .closeSession(id)
                        .thenAcceptAsync(outcome -> respond(outcome, out), call);
    }

    private void respond(CloseSessionOutcome outcome, StreamObserver<SessionCloseResponse> out) {
        switch (outcome) {
            case CloseSessionOutcome.Closed() ->
                    executor.respond(out, SessionCloseResponse.getDefaultInstance());
            case CloseSessionOutcome.Rejected(var error) -> out.onError(SessionErrors.of(error));
            case CloseSessionOutcome.Failed(var why) -> out.onError(EtcdError.of(why).exception());
        }
    }

    /** {@code CallChecks} has rejected the call unless it has all three headers. */
    @Override
    public void check(SessionCheckRequest request, StreamObserver<SessionCheckResponse> out) {
        out.onNext(SessionCheckResponse.getDefaultInstance());
        out.onCompleted();
    }
}

package io.jangada.server.audit;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.frontend.call.CallContext;

import java.util.function.BooleanSupplier;

/**
 * Writes one line for each call that is audited, when its outcome is known or the call has ended
 * without one. It must be the first interceptor, so that it sees what the others refuse.
 *
 * @param authEnabled whether a call needs a user
 */
public record AuditInterceptor(AuditLog log, BooleanSupplier authEnabled)
        implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        CallContext context = CallContext.current();
        CallAudit audit = new CallAudit(log, authEnabled, context, call.getMethodDescriptor());
        context.setObserver(audit);
        // Unlike the listener's events, this also runs if a later interceptor throws.
        context.whenEnded(() -> audit.finish(Status.CANCELLED));
        ServerCall<Q, A> audited =
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(A response) {
                        audit.onResponse(response);
                        super.sendMessage(response);
                    }

                    @Override
                    public void close(Status status, Metadata trailers) {
                        audit.finish(status);
                        super.close(status, trailers);
                    }
                };
        return new SimpleForwardingServerCallListener<>(next.startCall(audited, metadata)) {
            @Override
            public void onMessage(Q request) {
                audit.onRequest(request);
                super.onMessage(request);
            }
        };
    }
}

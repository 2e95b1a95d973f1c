package io.jangada.frontend.call;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

import java.util.Objects;

/**
 * The service's side of a gRPC or JSON call. It delivers events to the service on the event loop,
 * in the call's context, and turns what the service throws into a status.
 */
public abstract class ServiceCall extends ServerCall<Object, Object> {
    private static final Listener<Object> NO_LISTENER = new Listener<>() {};

    private final MethodDescriptor<Object, Object> descriptor;
    protected final CallContext context;

    /** Whether the service has closed the call, or the call was cancelled. */
    protected volatile boolean closed;

    protected volatile boolean cancelled;

    /** Owned by the event loop. */
    protected Listener<Object> listener = NO_LISTENER;

    protected ServiceCall(MethodDescriptor<Object, Object> descriptor, CallContext context) {
        this.descriptor = descriptor;
        this.context = context;
    }

    /** Ends the call with {@code status}, unless it is closed. The service sees a cancellation. */
    public abstract void abort(Status status);

    /** Returns an empty request of the call's method. */
    public final Message requestPrototype() {
        var marshaller =
                (MethodDescriptor.PrototypeMarshaller<Object>) descriptor.getRequestMarshaller();
        return (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
    }

    public final void onRequest(Object request) {
        if (!closed) {
            runService(() -> listener.onMessage(request));
        }
    }

    public final void onHalfClose() {
        if (!closed) {
            runService(listener::onHalfClose);
        }
    }

    protected final void runService(Runnable step) {
        try {
            context.runInContext(step);
        } catch (StatusRuntimeException rejected) {
            abort(rejected.getStatus());
        } catch (RuntimeException | OutOfMemoryError fault) {
            abort(CallContext.logFailure(fault));
        }
    }

    /** Call this when the exchange has ended. A call that is still open is cancelled. */
    protected final void onEnded() {
        if (!closed) {
            closed = true;
            cancelled = true;
        }
        release();
        notifyEnd();
    }

    /** Frees what the transport holds for the call's requests. */
    protected void release() {}

    protected final void notifyEnd() {
        Listener<Object> last = listener;
        listener = NO_LISTENER;
        runService(cancelled ? last::onCancel : last::onComplete);
    }

    @Override
    public final boolean isCancelled() {
        return cancelled;
    }

    @Override
    public final MethodDescriptor<Object, Object> getMethodDescriptor() {
        return descriptor;
    }
}

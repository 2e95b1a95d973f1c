package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.call.CallContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A call that an interceptor holds back from its service. It records the call's events until the
 * call is resumed, refused or cancelled, whichever comes first. Owned by the call's event loop.
 */
final class HeldCall<Q> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, ?> call;
    private final List<Consumer<ServerCall.Listener<Q>>> recordedEvents = new ArrayList<>();
    private ServerCall.@Nullable Listener<Q> target;
    private boolean resumed;

    HeldCall(ServerCall<Q, ?> call) {
        this.call = call;
    }

    /** Starts the service and replays the recorded events to it. */
    void resume(Supplier<ServerCall.Listener<Q>> service) {
        if (target != null) {
            return;
        }
        resumed = true;
        // The transport is not on the stack here, so it cannot turn an exception into a status.
        try {
            ServerCall.Listener<Q> next = service.get();
            // A message can arrive while the service starts or handles an earlier event.
            while (!recordedEvents.isEmpty()) {
                recordedEvents.removeFirst().accept(next);
            }
            target = next;
        } catch (StatusRuntimeException refused) {
            discard();
            call.close(refused.getStatus(), new Metadata());
        } catch (RuntimeException fault) {
            discard();
            call.close(CallContext.logFailure(fault), new Metadata());
        }
    }

    /** Ends the call without starting its service. */
    void reject(Status status) {
        if (target == null) {
            discard();
            call.close(status, new Metadata());
        }
    }

    private void discard() {
        target = new ServerCall.Listener<>() {};
        recordedEvents.clear();
    }

    private void pass(Consumer<ServerCall.Listener<Q>> event) {
        if (target == null) {
            recordedEvents.add(event);
        } else {
            event.accept(target);
        }
    }

    private void passLast(Consumer<ServerCall.Listener<Q>> event) {
        if (target == null && !resumed) {
            discard();
        } else {
            pass(event);
        }
    }

    @Override
    public void onMessage(Q message) {
        pass(to -> to.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        pass(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        passLast(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        passLast(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        pass(ServerCall.Listener::onReady);
    }
}

package io.jangada.server.etcd.watch;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.kv.watch.Watcher;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.state.EtcdError;

import java.util.List;

/**
 * A client's call that waits for changes: a watch stream, a lock or an election. Owned by the
 * call's event loop, unless a method says otherwise.
 */
public abstract class WatchingCall {
    protected final RequestExecutor executor;
    protected final WatchDispatcher dispatcher;
    protected final CallContext call = CallContext.current();
    protected final ResponseStream<Object> out;
    protected boolean ended;
    private List<Watcher> watchers = List.of();

    @SuppressWarnings("unchecked") // A call takes every kind of message.
    protected WatchingCall(
            RequestExecutor executor, WatchDispatcher dispatcher, StreamObserver<?> out) {
        this.executor = executor;
        this.dispatcher = dispatcher;
        this.out = (ResponseStream<Object>) out;
    }

    /** From now on, the call ends when its client leaves or the dispatcher stops. */
    protected final void open() {
        out.setOnCancelHandler(() -> call.execute(this::end));
        dispatcher.register(this);
    }

    /** Replaces the watchers of a call that has only a few. They last until the call ends. */
    protected final void watch(List<Watcher> next) {
        if (!watchers.isEmpty() || !next.isEmpty()) {
            watchers.forEach(dispatcher.watches()::remove);
            watchers = next;
            next.forEach(dispatcher.watches()::add);
            dispatcher.wake();
        }
    }

    /** Ends the call, so that its client reconnects to this or another member. Any thread. */
    final void stop() {
        call.execute(() -> fail(EtcdError.STOPPED.status()));
    }

    /** Runs when permissions have changed. Ends the call if it may no longer see its changes. */
    protected abstract void enforcePermissions();

    /** Ends the call with an error, unless it has ended. */
    public final void fail(Status status) {
        if (!ended) {
            end();
            out.onError(status.asRuntimeException());
        }
    }

    protected final void end() {
        if (!ended) {
            ended = true;
            dispatcher.unregister(this);
            watch(List.of());
            onEnded();
        }
    }

    /** Frees what the call holds. */
    protected abstract void onEnded();
}

package io.jangada.server.etcd.rpc;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A call's view of its event loop: each task runs with that call as the current one. */
final class CallEventLoop extends AbstractExecutorService implements ScheduledExecutorService {
    private final CallContext call;
    private final ScheduledExecutorService loop;

    CallEventLoop(CallContext call, ScheduledExecutorService loop) {
        this.call = call;
        this.loop = loop;
    }

    private Runnable inContext(Runnable task) {
        return () -> call.runInContext(task);
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(inContext(task));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return loop.schedule(inContext(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return loop.schedule(() -> call.callInContext(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
            Runnable task, long delay, long period, TimeUnit unit) {
        return loop.scheduleAtFixedRate(inContext(task), delay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable task, long delay, long period, TimeUnit unit) {
        return loop.scheduleWithFixedDelay(inContext(task), delay, period, unit);
    }

    @Override
    public void shutdown() {
        throw new UnsupportedOperationException("the event loop serves other calls too");
    }

    @Override
    public List<Runnable> shutdownNow() {
        throw new UnsupportedOperationException("the event loop serves other calls too");
    }

    @Override
    public boolean isShutdown() {
        return loop.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return loop.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return loop.awaitTermination(timeout, unit);
    }
}

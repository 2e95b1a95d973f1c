package io.jangada.simtools.standby;

import io.jangada.kv.Histories;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.StandbyException;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The alarms of the simulated etcd. */
record SimControl(SimConnection connection, SimSource source, SourceStore data)
        implements SourceControl {
    @Override
    public CompletableFuture<Description> describe() {
        return connection.call(
                () -> new Description(Role.ETCD, Histories.NONE, data.store.bytes()));
    }

    @Override
    public CompletableFuture<List<String>> clientUrls() {
        return connection.call(() -> List.of("http://member:2379"));
    }

    @Override
    public CompletableFuture<List<Long>> fences() {
        return connection.call(() -> List.copyOf(data.fences));
    }

    @Override
    public CompletableFuture<Void> raiseFence(long id, String successor) {
        return connection
                .call(() -> {
                    source.raiseFence(data, id);
                    return true;
                })
                .thenApply(raised -> null);
    }

    @Override
    public CompletableFuture<String> findUnsafeMember() {
        return connection.call(() -> "");
    }

    @Override
    public CompletableFuture<Long> leaseSecondsLeft(long id) {
        return connection.call(() -> -1L);
    }

    @Override
    public CompletableFuture<Void> resume() {
        return CompletableFuture.failedFuture(StandbyException.refused("it is etcd"));
    }

    @Override
    public CompletableFuture<Void> liftFence(long id) {
        return connection.call(() -> data.fences.remove(id)).thenApply(removed -> null);
    }

    @Override
    public CompletableFuture<Void> checkReaches(String endpoints, long clusterId) {
        return CompletableFuture.failedFuture(StandbyException.refused("it is etcd"));
    }

    @Override
    public CompletableFuture<Void> follow(String endpoints, long fenceId) {
        return CompletableFuture.failedFuture(StandbyException.refused("it is etcd"));
    }
}

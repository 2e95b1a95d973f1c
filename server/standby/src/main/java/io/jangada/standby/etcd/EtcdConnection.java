package io.jangada.standby.etcd;

import com.google.protobuf.ByteString;

import io.grpc.StatusException;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseStatus;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.internal.StatusVersions;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;
import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.source.Spool;
import io.jangada.transport.internal.text.ExceptionMessages;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/** Runs each of a connection's blocking calls on a virtual thread. */
final class EtcdConnection implements SourceConnection {
    private static final ByteString ANY_KEY = ByteString.copyFrom(new byte[1]);

    /** etcd's watchBatchMaxRevs. */
    private static final int ETCD_REVISIONS_PER_PASS = 1000;

    interface Call<T> {
        T run() throws StatusException, InterruptedException, IOException, TimeoutException;
    }

    private final SourceChannel channel;
    private final Path scratchDirectory;
    private final AuthVersions authVersions;
    private final Runnable onServed;
    private final EtcdControl control;
    private final EtcdForwarding forwarding;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("jangada-source").factory());
    private final Set<SnapshotDownload> downloads = ConcurrentHashMap.newKeySet();
    private final Set<Spool> spools = ConcurrentHashMap.newKeySet();

    /**
     * @param onServed runs after each linearizable read
     */
    EtcdConnection(
            SourceChannel channel,
            Path scratchDirectory,
            Runnable onServed,
            EtcdSource.Members members) {
        this.onServed = onServed;
        this.channel = channel;
        this.scratchDirectory = scratchDirectory;
        this.authVersions = new AuthVersions(channel);
        this.forwarding = new EtcdForwarding(channel);
        this.control = new EtcdControl(this, channel, members);
    }

    <T> CompletableFuture<T> start(Call<T> call) {
        try {
            return CompletableFuture.supplyAsync(() -> run(call), threads);
        } catch (RejectedExecutionException _) {
            return CompletableFuture.failedFuture(channel.failed("the connection is closed"));
        }
    }

    private <T> T run(Call<T> call) {
        try {
            T result = call.run();
            channel.requireFirstTransport();
            return result;
        } catch (StatusException failure) {
            throw channel.explain(failure);
        } catch (InterruptedException _) {
            throw channel.failed("the connection is closed");
        } catch (TimeoutException _) {
            throw channel.failed("a stream has fallen silent");
        } catch (IOException | UncheckedIOException failure) {
            throw channel.failed(ExceptionMessages.describe(failure));
        }
    }

    @Override
    public CompletableFuture<Position> position() {
        return start(() -> {
            ResponseHeader header =
                    range(RangeRequest.newBuilder().setKey(ANY_KEY).setCountOnly(true)).getHeader();
            onServed.run();
            return new Position(header.getClusterId(), header.getRevision());
        });
    }

    private RangeResponse range(RangeRequest.Builder request) throws StatusException {
        return channel.call(KVGrpc.getRangeMethod(), request.build());
    }

    private static RangeRequest.Builder localRange(KeyRange keyRange, long revision) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(keyRange.key().buffer()))
                .setRangeEnd(ByteString.copyFrom(keyRange.end().buffer()))
                .setRevision(revision)
                .setSerializable(true);
    }

    @Override
    public CompletableFuture<LogEnd> logEnd() {
        return start(() -> {
            StatusResponse status = channel.call(MaintenanceGrpc.getStatusMethod());
            return new LogEnd(
                    status.getRaftTerm(),
                    Math.max(status.getRaftIndex(), status.getRaftAppliedIndex()));
        });
    }

    @Override
    public CompletableFuture<Long> count(KeyRange keyRange, long revision) {
        return start(() -> range(localRange(keyRange, revision).setCountOnly(true)).getCount());
    }

    @Override
    public CompletableFuture<List<KeyValue>> read(KeyRange keyRange, long revision, int limit) {
        return start(() ->
                range(localRange(keyRange, revision).setLimit(limit)).getKvsList().stream()
                        .map(WatchCall::toPair)
                        .toList());
    }

    @Override
    public CompletableFuture<Long> compactRevisionAbove(long compacted) {
        return start(() -> WatchCall.findCompactRevision(channel, ANY_KEY, compacted));
    }

    @Override
    public Watch watch(long fromRevision, boolean inFragments) {
        WatchCreateRequest.Builder all =
                WatchCreateRequest.newBuilder().setKey(ANY_KEY).setRangeEnd(ANY_KEY);
        return new WatchCall(
                this, channel, all.setStartRevision(fromRevision).setFragment(inFragments));
    }

    @Override
    public CompletableFuture<Costs> costs() {
        return start(() -> {
            StatusResponse status = channel.call(MaintenanceGrpc.getStatusMethod());
            boolean isJangada = !StatusVersions.of(status).release().isEmpty();
            return new Costs(isJangada ? 0 : ETCD_REVISIONS_PER_PASS, status.getDbSizeInUse());
        });
    }

    @Override
    public Spool newSpool() {
        Spool spool = new FileSpool(scratchDirectory);
        spools.add(spool);
        return spool;
    }

    @Override
    public CompletableFuture<List<Long>> leases() {
        return start(() ->
                channel.call(LeaseGrpc.getLeaseLeasesMethod()).getLeasesList().stream()
                        .map(LeaseStatus::getID)
                        .sorted()
                        .toList());
    }

    @Override
    public CompletableFuture<Long> leaseTtl(long id) {
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        return start(() ->
                Math.max(
                        0,
                        channel.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request)
                                .getGrantedTTL()));
    }

    @Override
    public CompletableFuture<AuthVersion> authVersion(boolean wasEnabled) {
        return start(() -> authVersions.read(wasEnabled));
    }

    @Override
    public CompletableFuture<Boolean> isAuthEnabled() {
        return start(channel::isAuthEnabled);
    }

    @Override
    public CompletableFuture<AuthStore.State> readAuth() {
        return start(() -> {
            try (SnapshotDownload download = new SnapshotDownload(scratchDirectory)) {
                download.fetch(channel);
                return download.readAuth();
            }
        });
    }

    @Override
    public CompletableFuture<Snapshot> snapshot() {
        SnapshotDownload download = new SnapshotDownload(scratchDirectory);
        downloads.add(download);
        return start(() -> {
            download.fetch(channel);
            download.open();
            return new Snapshot() {
                @Override
                public CompletableFuture<Bytes> next() {
                    return start(download::next);
                }

                @Override
                public void close() {
                    discard(download);
                }
            };
        });
    }

    /** Closing waits for a read in progress, which the caller must not. */
    private void discard(SnapshotDownload download) {
        if (downloads.remove(download)) {
            Thread.ofVirtual().name("jangada-source").start(download::close);
        }
    }

    @Override
    public CompletableFuture<Forwarded> forward(SourceRequest request) {
        return CompletableFuture.supplyAsync(() -> forwarding.send(request), threads);
    }

    @Override
    public SourceControl control() {
        return control;
    }

    @Override
    public void close() {
        channel.close();
        threads.shutdownNow();
        downloads.forEach(this::discard);
        spools.forEach(Spool::close);
    }
}

package io.jangada.server.etcd.maintenance;

import io.grpc.stub.StreamObserver;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.api.jangadapb.RevisionAtRequest;
import io.jangada.api.jangadapb.RevisionAtResponse;
import io.jangada.server.etcd.rpc.RequestExecutor;

import java.util.concurrent.TimeUnit;

/** Remembers the store's revision for each second of the last day, for {@code revert --to-time}. */
public final class RevisionTimes implements AdminGrpc.AsyncService {
    private static final int SECONDS = 86_400;

    private final RequestExecutor executor;

    // Two rings, indexed by the epoch second. Guarded by this.
    private final int[] days = new int[SECONDS];
    private final long[] revisions = new long[SECONDS];

    public RevisionTimes(RequestExecutor executor) {
        this.executor = executor;
    }

    /** Samples shortly before each second begins. Returns the nanoseconds until the next turn. */
    public long runTurn() {
        // A member that lags would name too old a revision.
        boolean isCurrent = executor.replica().serving().isReady();
        long revision = executor.replica().store().revision();
        long millis = System.currentTimeMillis();
        if (isCurrent) {
            record(millis / 1000 + 1, revision);
        }
        return TimeUnit.MILLISECONDS.toNanos(1000 - (millis + 100) % 1000);
    }

    synchronized void record(long second, long revision) {
        days[Math.floorMod(second, SECONDS)] = (int) (second / SECONDS);
        revisions[Math.floorMod(second, SECONDS)] = revision;
    }

    /** Returns 0 without a sample. A late turn skips a second, so the one before also counts. */
    synchronized long find(long second) {
        for (long at : new long[] {second, second - 1}) {
            if (days[Math.floorMod(at, SECONDS)] == at / SECONDS) {
                return revisions[Math.floorMod(at, SECONDS)];
            }
        }
        return 0;
    }

    @Override
    public void revisionAt(RevisionAtRequest request, StreamObserver<RevisionAtResponse> out) {
        long revision = find(request.getEpochSecond());
        executor.respond(out, RevisionAtResponse.newBuilder().setRevision(revision).build());
    }
}

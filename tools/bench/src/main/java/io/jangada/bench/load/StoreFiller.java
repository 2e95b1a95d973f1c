package io.jangada.bench.load;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.report.BenchOutput;

import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Fills a store with distinct keys and random values, in sequential transactions of 100 puts, or of
 * 1 MiB if that is less. The keys arrive in no order, as ascending keys are the best case of every
 * storage engine.
 */
public final class StoreFiller {

    public static final int TXN_BYTES_MAX = 1 << 20;

    private static final int TXN_PUTS_MAX = 100;
    private static final int CLIENTS = 20;
    private static final int SAMPLE_KEYS = 2000;

    /** Odd, so that multiplying by it maps different numbers to different keys. */
    private static final long SCATTER = 0x9e3779b97f4a7c15L;

    private final BenchCluster cluster;
    private final int valueBytes;
    private final int putsPerTxn;

    public StoreFiller(BenchCluster cluster, int valueBytes) {
        this(cluster, valueBytes, TXN_PUTS_MAX);
    }

    public StoreFiller(BenchCluster cluster, int valueBytes, int txnPutsMax) {
        this.cluster = cluster;
        this.valueBytes = valueBytes;
        this.putsPerTxn = Math.min(txnPutsMax, TXN_BYTES_MAX / valueBytes);
    }

    /** Writes the keys with the numbers from 0 up to {@code keys}. */
    public void fillKeys(long keys) {
        ManagedChannel channel = cluster.channels.connect(cluster.leader());
        try {
            for (long first = 0; first < keys; first += putsPerTxn) {
                TxnRequest txn = transaction(first, Math.min(keys, first + putsPerTxn));
                Polling.until(
                        cluster.product.label + " accepted no write", () -> tryWrite(channel, txn));
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /** A long fill may meet an election. Writing the same values again is harmless. */
    private static Optional<TxnResponse> tryWrite(ManagedChannel channel, TxnRequest txn) {
        try {
            return Optional.of(KvRequests.stub(channel).txn(txn));
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                throw failed;
            }
            BenchOutput.progress("repeating a write: " + failed.getMessage());
            return Optional.empty();
        }
    }

    /** Adds small puts, so that the members take snapshots and compact their logs. */
    public void pad(long puts) throws IOException, InterruptedException {
        ClosedLoopLoad load = new ClosedLoopLoad(cluster);
        for (long done = 0; done < puts; ) {
            done += load.run(ClosedLoopLoad.OperationKind.PUT, CLIENTS, false, 1).operations();
        }
    }

    /** Reads random ones of the first {@code keys} from a member; throws if a value is wrong. */
    public void verifySample(int member, long keys) {
        cluster.awaitServing(member);
        Random random = new Random(member);
        ManagedChannel channel = cluster.channels.connect(member);
        try {
            for (int i = 0; i < SAMPLE_KEYS; i++) {
                long number = random.nextLong(keys);
                ByteString key = key(number);
                var read = RangeRequest.newBuilder().setKey(key).setSerializable(true);
                RangeResponse found = KvRequests.stub(channel).range(read.build());
                if (found.getKvsCount() != 1 || !found.getKvs(0).getValue().equals(value(number))) {
                    throw new IllegalStateException(
                            "%s%d has a wrong value for %s"
                                    .formatted(cluster.product.label, member, key.toStringUtf8()));
                }
            }
        } finally {
            channel.shutdownNow();
        }
    }

    public static ByteString key(long number) {
        return ByteString.copyFromUtf8("fill-" + HexFormat.of().toHexDigits(number * SCATTER));
    }

    private ByteString value(long number) {
        return KvRequests.randomValue(new SplittableRandom(number).split(), valueBytes);
    }

    private TxnRequest transaction(long first, long end) {
        return KvRequests.puts(0, (int) (end - first), i -> key(first + i), i -> value(first + i));
    }
}

package io.jangada.bench.load;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.bench.cluster.BenchCluster;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The requests with which the loads prepare and verify a store. */
final class KvRequests {
    private KvRequests() {}

    /** Returns a transaction that puts the keys numbered from {@code first} up to {@code end}. */
    static TxnRequest puts(
            int first, int end, IntFunction<ByteString> key, IntFunction<ByteString> value) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = first; i < end; i++) {
            txn.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(key.apply(i))
                    .setValue(value.apply(i));
        }
        return txn.build();
    }

    /** Returns a stub whose calls must end within a minute from now. */
    static KVGrpc.KVBlockingStub stub(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    static CompactionRequest physicalCompaction(long revision) {
        return CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    }

    /** Returns the revisions of the keys from {@code first} to {@code last}, inclusive. */
    static Map<ByteString, Long> revisions(
            BenchCluster cluster, ByteString first, ByteString last) {
        var range = RangeRequest.newBuilder().setKey(first).setRangeEnd(after(last));
        return stub(cluster.control()).range(range.setKeysOnly(true).build()).getKvsList().stream()
                .collect(Collectors.toMap(KeyValue::getKey, KeyValue::getModRevision));
    }

    static IllegalStateException lostWrite(
            BenchCluster cluster, ByteString key, long acknowledged, @Nullable Long read) {
        return new IllegalStateException(
                "%s acknowledged %s at revision %d, but reading it returns revision %s"
                        .formatted(cluster.product.label, key.toStringUtf8(), acknowledged, read));
    }

    /** Returns the smallest key above {@code key}. */
    static ByteString after(ByteString key) {
        return key.concat(ByteString.copyFrom(new byte[1]));
    }

    static ByteString randomValue(RandomGenerator random, int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return ByteString.copyFrom(value);
    }
}

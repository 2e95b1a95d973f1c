package io.jangada.bench.counts;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.bench.cluster.LoadChannels;
import io.jangada.bench.load.CallbackObserver;

import org.jspecify.annotations.Nullable;

import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Sends requests in batches, each with one write to one connection, and waits for all that a batch
 * causes. Every request of an operation has another key. Used by one thread.
 */
final class BatchClient implements AutoCloseable {
    static final int BATCH = 16;
    private static final int PUT_VALUE_BYTES = 256;
    private static final int OBJECT_BYTES = 3 << 10;
    private static final long TIMEOUT_SECONDS = 60;
    private static final String OBJECTS = "/registry/pods/";

    enum CountedOperation {
        PUT("put", "A put of 256 bytes"),
        GET("get", "A linearizable get"),
        /** A compare-and-swap of an object that a client watches with previous values. */
        UPDATE("update", "A watched Kubernetes update of 3 KiB");

        final String label;
        final String description;

        CountedOperation(String label, String description) {
            this.label = label;
            this.description = description;
        }
    }

    private final ManagedChannel channel;
    private final KVGrpc.KVStub kv;
    private final ByteString value;
    private final ByteString object;
    private final long[] objectRevisions;

    /** A permit for each response and event, and enough for any wait after a failure. */
    private final Semaphore received = new Semaphore(0);

    private volatile @Nullable Throwable failure;

    BatchClient(int port, int batches) {
        channel =
                LoadChannels.connect(
                        NettyChannelBuilder.forAddress("127.0.0.1", port)
                                .usePlaintext()
                                .disableRetry()
                                // This also turns off the pings that measure the bandwidth.
                                .flowControlWindow(1 << 30));
        kv = KVGrpc.newStub(channel);
        byte[] noise = new byte[OBJECT_BYTES];
        new Random(7).nextBytes(noise);
        object = ByteString.copyFrom(noise);
        value = object.substring(0, PUT_VALUE_BYTES);
        objectRevisions = new long[batches];
    }

    /** Creates the keys that {@code operation} overwrites, and opens its watch. */
    void prepare(CountedOperation operation) throws InterruptedException {
        if (operation == CountedOperation.GET) {
            return; // It reads the keys of the puts.
        }
        for (int batch = 0; batch < objectRevisions.length; batch++) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int i = batch * BATCH; i < (batch + 1) * BATCH; i++) {
                puts.addSuccessBuilder().setRequestPut(put(operation, i));
            }
            objectRevisions[batch] =
                    KVGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .txn(puts.build())
                            .getHeader()
                            .getRevision();
        }
        if (operation == CountedOperation.UPDATE) {
            WatchRequest.Builder watch = WatchRequest.newBuilder();
            watch.getCreateRequestBuilder()
                    .setKey(ByteString.copyFromUtf8(OBJECTS))
                    .setRangeEnd(ByteString.copyFromUtf8(OBJECTS + "~"))
                    .setPrevKv(true);
            WatchGrpc.newStub(channel)
                    .watch(
                            counting(response ->
                                    response.getCreated() ? 1 : response.getEventsCount()))
                    .onNext(watch.build());
            await(1);
        }
    }

    private PutRequest put(CountedOperation operation, int number) {
        boolean isObject = operation == CountedOperation.UPDATE;
        // Multiplying spreads the keys of a batch over the key space.
        String name = "%020d".formatted(Integer.toUnsignedLong(number * 0x9E3779B9));
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8((isObject ? OBJECTS : "key-") + name))
                .setValue(isObject ? object : value)
                .build();
    }

    /** Sends a batch, and returns when it has all its responses and events. */
    void send(CountedOperation operation, int batch) throws InterruptedException {
        LoadChannels.inOneWrite(() -> {
            for (int i = batch * BATCH; i < (batch + 1) * BATCH; i++) {
                PutRequest put = put(operation, i);
                switch (operation) {
                    case PUT -> kv.put(put, counting(_ -> 1));
                    case GET -> kv.range(get(put), counting(RangeResponse::getKvsCount));
                    case UPDATE ->
                            kv.txn(
                                    swap(put, objectRevisions[batch]),
                                    counting(response -> response.getSucceeded() ? 1 : 0));
                }
            }
        });
        await(operation == CountedOperation.UPDATE ? 2 * BATCH : BATCH);
    }

    private static RangeRequest get(PutRequest put) {
        return RangeRequest.newBuilder().setKey(put.getKey()).build();
    }

    private static TxnRequest swap(PutRequest put, long revision) {
        TxnRequest.Builder swap = TxnRequest.newBuilder();
        swap.addCompareBuilder()
                .setKey(put.getKey())
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision);
        swap.addSuccessBuilder().setRequestPut(put);
        swap.addFailureBuilder().setRequestRange(get(put));
        return swap.build();
    }

    private void await(int count) throws InterruptedException {
        if (!received.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("a batch did not complete within a minute");
        }
        if (failure != null) {
            throw new IllegalStateException("a request failed: " + failure, failure);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** Counts the results in each response. A response without any is a failure. */
    private <T> StreamObserver<T> counting(ToIntFunction<T> results) {
        return new CallbackObserver<>(
                response -> {
                    int count = results.applyAsInt(response);
                    if (count == 0) {
                        fail(new IllegalStateException("unexpected response " + response));
                    }
                    received.release(count);
                },
                this::fail);
    }

    private void fail(Throwable cause) {
        failure = cause;
        received.release(2 * BATCH);
    }
}

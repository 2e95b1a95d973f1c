package io.jangada.bench.load;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.bench.cluster.BenchCluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The reads, updates and locks of Kubernetes, one kind at a time, on one member. Each operation
 * throws if its answer is wrong. Used by one thread.
 */
public final class RangeLoad implements AutoCloseable {
    public static final int KEYS_PER_PREFIX = 100;
    public static final int PAGE = 500;
    public static final int UPDATES = 1000;
    public static final int LARGE_RANGE = 1000;

    private static final int UPDATERS = 50;
    private static final int PUTS_PER_TRANSACTION = 100;
    private static final long TIMEOUT_SECONDS = 300;
    private static final String PODS = "/registry/pods/";
    private static final String LOCK = "/locks/busy/";

    private final String product;
    private final ManagedChannel channel;
    private final ByteString[] values = new ByteString[4096];
    private final Random random = new Random(7);

    /** The revision of each key. An updater has its own keys, and its future publishes them. */
    private long[] revisions = {};

    private long olderRevision;
    private int historyEvents;
    private int deletedLocks;

    public RangeLoad(BenchCluster cluster, int valueBytes) {
        product = cluster.product.label;
        channel = cluster.channels.connectForLoad(0);
        byte[] value = new byte[valueBytes];
        for (int i = 0; i < values.length; i++) {
            random.nextBytes(value);
            values[i] = ByteString.copyFrom(value);
        }
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel)
                .withMaxInboundMessageSize(Integer.MAX_VALUE)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static String namespace(int key) {
        return PODS + "ns-" + (10_000_000 + key / KEYS_PER_PREFIX) + "/";
    }

    private static ByteString key(int key) {
        return ByteString.copyFromUtf8(
                namespace(key) + "pod-" + (KEYS_PER_PREFIX + key % KEYS_PER_PREFIX));
    }

    private static RangeRequest.Builder under(String prefix) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(
                        ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0"));
    }

    private void expect(String what, long actual, long expected) {
        if (actual != expected) {
            throw new IllegalStateException(
                    "%s returned %d as %s, expected %d".formatted(product, actual, what, expected));
        }
    }

    /** Adds keys in random order until there are {@code count}, a multiple of 100. */
    public void growTo(int count) {
        List<Integer> added =
                new ArrayList<>(IntStream.range(revisions.length, count).boxed().toList());
        Collections.shuffle(added, random);
        revisions = Arrays.copyOf(revisions, count);
        for (int first = 0; first < added.size(); first += PUTS_PER_TRANSACTION) {
            List<Integer> batch = added.subList(first, first + PUTS_PER_TRANSACTION);
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            batch.forEach(key -> addPut(puts, key(key), key));
            olderRevision = kv().txn(puts.build()).getHeader().getRevision();
            batch.forEach(key -> revisions[key] = olderRevision);
        }
    }

    private void addPut(TxnRequest.Builder txn, ByteString key, long value) {
        txn.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(key)
                .setValue(values[Math.floorMod(value, values.length)]);
    }

    /** Writes what {@link #catchUp} and {@link #lock} pass over. */
    public void writeHistory(int events, int locks) {
        historyEvents = events;
        deletedLocks = locks;
        for (int done = 0; done < events; done += UPDATES) {
            updateWatched();
        }
        for (int first = 0; first < locks; first += PUTS_PER_TRANSACTION) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            IntStream.range(first, first + PUTS_PER_TRANSACTION)
                    .forEach(
                            number -> addPut(puts, ByteString.copyFromUtf8(LOCK + number), number));
            kv().txn(puts.build());
            // One large delete would enlarge a buffer that etcd 3.4 copies for every later read.
            RangeRequest.Builder all = under(LOCK);
            kv().deleteRange(
                            DeleteRangeRequest.newBuilder()
                                    .setKey(all.getKey())
                                    .setRangeEnd(all.getRangeEnd())
                                    .build());
        }
    }

    public void listInPages() {
        RangeRequest.Builder request = under(PODS).setLimit(PAGE);
        for (int first = 0; first < revisions.length; first += PAGE) {
            RangeResponse page = read(request, first, revisions.length);
            request.setKey(KvRequests.after(page.getKvsList().getLast().getKey()));
            if (first == 0) {
                request.setRevision(page.getHeader().getRevision());
            }
        }
    }

    public void page() {
        int first = random.nextInt(revisions.length - PAGE);
        read(under(PODS).setKey(key(first)).setLimit(PAGE), first, revisions.length);
    }

    /** Reads a page at the revision before all updates. */
    public void olderPage() {
        int first = random.nextInt(revisions.length - PAGE);
        RangeResponse page =
                kv().range(
                                under(PODS)
                                        .setKey(key(first))
                                        .setLimit(PAGE)
                                        .setRevision(olderRevision)
                                        .build());
        expect("the count", page.getCount(), revisions.length - first);
        expect(
                "the older versions",
                page.getKvsList().stream()
                        .filter(pair -> pair.getModRevision() <= olderRevision)
                        .count(),
                PAGE);
    }

    public void readPrefix() {
        int first = random.nextInt(revisions.length / KEYS_PER_PREFIX) * KEYS_PER_PREFIX;
        read(under(namespace(first)), first, first + KEYS_PER_PREFIX);
    }

    /** Reads {@value #LARGE_RANGE} neighbouring keys in one request. */
    public void readLargeRange() {
        int first = random.nextInt(revisions.length - LARGE_RANGE + 1);
        int end = first + LARGE_RANGE;
        read(RangeRequest.newBuilder().setKey(key(first)).setRangeEnd(key(end)), first, end);
    }

    /** Repeats an operation for {@code seconds}, and at least once. */
    public double meanMillis(Consumer<RangeLoad> operation, double seconds) {
        long startNanos = System.nanoTime();
        long times = 0;
        do {
            operation.accept(this);
            times++;
        } while (System.nanoTime() - startNanos < (long) (seconds * 1e9));
        return (System.nanoTime() - startNanos) / 1e6 / times;
    }

    public void count() {
        expect(
                "the count",
                kv().range(under(PODS).setCountOnly(true).build()).getCount(),
                revisions.length);
    }

    public void keysOnly() {
        read(under(PODS).setKeysOnly(true), 0, revisions.length);
    }

    private RangeResponse read(RangeRequest.Builder request, int first, int end) {
        RangeResponse response = kv().range(request.build());
        expect("the count", response.getCount(), end - first);
        expect(
                "the number of keys",
                response.getKvsCount(),
                request.getLimit() == 0 ? end - first : Math.min(PAGE, end - first));
        for (int i = 0; i < response.getKvsCount(); i++) {
            expect("a revision", response.getKvs(i).getModRevision(), revisions[first + i]);
        }
        return response;
    }

    /** Takes and releases a free lock, with the transaction of etcd's Go client but no lease. */
    public void lock() {
        ByteString own = ByteString.copyFromUtf8(LOCK + random.nextInt(deletedLocks));
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder()
                .setKey(own)
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(0);
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(own);
        txn.addSuccessBuilder()
                .setRequestRange(
                        under(LOCK)
                                .setSortTarget(RangeRequest.SortTarget.CREATE)
                                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                                .setLimit(1));
        expect(
                "the lock's waiters",
                kv().txn(txn.build()).getResponses(1).getResponseRange().getCount(),
                1);
        kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(own).build());
    }

    public void catchUp() {
        watch(olderRevision + 1, historyEvents, () -> {});
    }

    /** Makes {@value #UPDATES} swaps with 50 clients, and waits for their events. */
    public void updateWatched() {
        watch(
                0,
                UPDATES,
                () ->
                        IntStream.range(0, UPDATERS)
                                .mapToObj(updater -> swap(updater, UPDATES / UPDATERS))
                                .toList()
                                .forEach(RangeLoad::await));
    }

    private CompletableFuture<Boolean> swap(int updater, int times) {
        int key = updater + UPDATERS * random.nextInt(revisions.length / UPDATERS);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder()
                .setKey(key(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revisions[key]);
        addPut(txn, key(key), key + revisions[key]);
        txn.addFailureBuilder().getRequestRangeBuilder().setKey(key(key));
        CompletableFuture<TxnResponse> response = new CompletableFuture<>();
        KVGrpc.newStub(channel)
                .txn(
                        txn.build(),
                        new CallbackObserver<>(
                                response::complete, response::completeExceptionally));
        return response.thenCompose(done -> {
            expect("the successful swaps", done.getSucceeded() ? 1 : 0, 1);
            revisions[key] = done.getHeader().getRevision();
            return times == 1 ? CompletableFuture.completedFuture(true) : swap(updater, times - 1);
        });
    }

    private void watch(long revision, int events, Runnable whenCreated) {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        CompletableFuture<Boolean> received = new CompletableFuture<>();
        int[] missing = {events};
        StreamObserver<WatchResponse> responses =
                new CallbackObserver<>(
                        response -> {
                            created.complete(true);
                            missing[0] -= response.getEventsCount();
                            if (missing[0] <= 0) {
                                received.complete(true);
                            }
                        },
                        failed ->
                                List.of(created, received)
                                        .forEach(each -> each.completeExceptionally(failed)));
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request.getCreateRequestBuilder()
                .setKey(under(PODS).getKey())
                .setRangeEnd(under(PODS).getRangeEnd())
                .setStartRevision(revision)
                .setPrevKv(true);
        try (Context.CancellableContext call = Context.current().withCancellation()) {
            call.run(() -> WatchGrpc.newStub(channel).watch(responses).onNext(request.build()));
            await(created);
            whenCreated.run();
            await(received);
        }
    }

    private static void await(CompletableFuture<Boolean> done) {
        done.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}

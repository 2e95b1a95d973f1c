package io.jangada.server.training;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.etcdserverpb.WatchGrpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * The requests to one member in the {@link Training} run: those of a Kubernetes API server over
 * mutual TLS, and small puts and gets in plaintext. The JVM profiles only a method's first calls,
 * so all kinds of request are mixed from the start.
 */
final class TrainingWorkload {
    private static final int SMALL_KEYS = 2000;
    private static final int SMALL_VALUE_BYTES = 256;
    private static final int SMALL_PAGE_KEYS = 10;
    private static final int SMALL_WATCHERS = 3;
    private static final int LARGE_VALUE_BYTES = 64 << 10;

    private static final int OBJECTS_PER_CLIENT = 120;
    private static final int OBJECTS_PER_FILL = 10;
    private static final int OBJECT_BYTES_MIN = 2 << 10;
    private static final int OBJECT_BYTES_MAX = 10 << 10;
    private static final int PAGE_OBJECTS = 200;

    private static final int RETAINED_REVISIONS = 2000;
    private static final long LEASE_SECONDS = 5;
    private static final long DEADLINE_SECONDS = 60;

    private final String prefix;
    private final TrainingChannel plaintext;
    private final TrainingChannel tls;
    private final ByteString noise;

    /** Opens the watches, which last as long as the channels. */
    TrainingWorkload(String resource, TrainingChannel plaintext, TrainingChannel tls) {
        this.prefix = "/registry/" + resource + "/";
        this.plaintext = plaintext;
        this.tls = tls;
        byte[] bytes = new byte[LARGE_VALUE_BYTES];
        new Random(0).nextBytes(bytes);
        this.noise = ByteString.copyFrom(bytes);
        var watch = WatchGrpc.getWatchMethod();
        asGoClient(tls)
                .open(
                        watch,
                        "create_request { key: '/registry/' range_end: '/registry/~' prev_kv: true"
                                + " }");
        String small = "create_request { key: 'key-2' range_end: 'key-2~' }";
        var shared = plaintext.open(watch, small);
        for (int i = 1; i < SMALL_WATCHERS; i++) {
            shared.sendMessage(TrainingChannel.parse(watch, small));
        }
    }

    /**
     * Returns {@code count} clients of each kind. A client takes the number of its next step, which
     * may be repeated after a failure. Each belongs to one thread.
     */
    List<IntConsumer> newClients(int count) {
        List<IntConsumer> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(new SmallClient(i));
            clients.add(new ObjectClient(i));
        }
        return clients;
    }

    private final class SmallClient implements IntConsumer {
        private final Random random;

        SmallClient(int number) {
            random = new Random((prefix + number).hashCode());
        }

        @Override
        public void accept(int step) {
            KVBlockingStub kv = stub(step % 5 == 0 ? tls : plaintext, step);
            int bytes = random.nextInt(100) == 0 ? LARGE_VALUE_BYTES : SMALL_VALUE_BYTES;
            PutRequest.Builder put = put(randomKey(), bytes).setPrevKv(random.nextInt(20) == 0);
            if (random.nextInt(50) == 0) {
                put.setLease(grantAndRenewLease());
            }
            long revision = kv.put(put.build()).getHeader().getRevision();
            RangeRequest.Builder get = RangeRequest.newBuilder().setKey(randomKey());
            switch (random.nextInt(20)) {
                case 0 -> get.setRangeEnd(endOf("key-")).setLimit(SMALL_PAGE_KEYS);
                case 1 -> get.setSerializable(true);
                case 2 -> get.setRevision(Math.max(1, revision - RETAINED_REVISIONS / 3));
                default -> {}
            }
            var _ = kv.range(get.build());
            compactIfDue(kv, revision);
        }

        private ByteString randomKey() {
            return ByteString.copyFromUtf8("key-" + random.nextInt(SMALL_KEYS));
        }
    }

    /** Creates its objects, and then updates, deletes, reads and lists them. */
    private final class ObjectClient implements IntConsumer {
        private final String namespace;
        private final Random random;
        private final long[] revisions = new long[OBJECTS_PER_CLIENT];
        private int objects;

        ObjectClient(int number) {
            namespace = prefix + "namespace-" + number + "/";
            random = new Random(namespace.hashCode());
        }

        @Override
        public void accept(int step) {
            KVBlockingStub kv = stub(tls, step);
            if (step % 10 == 0 && objects < OBJECTS_PER_CLIENT) {
                fill(kv);
            }
            swap(kv, random.nextInt(objects));
            if (random.nextInt(8) == 0) {
                var _ =
                        kv.range(
                                RangeRequest.newBuilder()
                                        .setKey(key(random.nextInt(objects)))
                                        .build());
            }
            if (random.nextInt(200) == 0) {
                list(kv);
            }
        }

        private void fill(KVBlockingStub kv) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int i = 0; i < OBJECTS_PER_FILL; i++) {
                puts.addSuccessBuilder().setRequestPut(putObject(objects + i));
            }
            long revision = kv.txn(puts.build()).getHeader().getRevision();
            for (int i = 0; i < OBJECTS_PER_FILL; i++) {
                revisions[objects++] = revision;
            }
        }

        /** The swap that follows a delete fails, and the next one creates the object again. */
        private void swap(KVBlockingStub kv, int object) {
            TxnRequest.Builder swap = TxnRequest.newBuilder();
            swap.addCompareBuilder()
                    .setKey(key(object))
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(random.nextInt(30) == 0 ? 0 : revisions[object]);
            RequestOp.Builder change = swap.addSuccessBuilder();
            if (random.nextInt(30) == 0) {
                change.getRequestDeleteRangeBuilder().setKey(key(object));
            } else {
                change.setRequestPut(putObject(object));
            }
            swap.addFailureBuilder().getRequestRangeBuilder().setKey(key(object));
            TxnResponse response = kv.txn(swap.build());
            if (response.getSucceeded()) {
                revisions[object] = response.getHeader().getRevision();
                compactIfDue(kv, revisions[object]);
            } else {
                RangeResponse current = response.getResponses(0).getResponseRange();
                revisions[object] =
                        current.getKvsCount() == 0 ? 0 : current.getKvs(0).getModRevision();
            }
        }

        private PutRequest.Builder putObject(int object) {
            return put(key(object), random.nextInt(OBJECT_BYTES_MIN, OBJECT_BYTES_MAX));
        }

        private ByteString key(int object) {
            return ByteString.copyFromUtf8(namespace + "object-" + object);
        }
    }

    /** Reads all pages at the revision of the first, and then counts the objects. */
    private void list(KVBlockingStub kv) {
        RangeRequest.Builder all =
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(endOf(prefix));
        RangeRequest.Builder next = all.clone().setLimit(PAGE_OBJECTS);
        RangeResponse page = kv.range(next.build());
        next.setRevision(page.getHeader().getRevision());
        while (page.getMore()) {
            next.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFromUtf8("\0")));
            page = kv.range(next.build());
        }
        var _ = kv.range(all.setCountOnly(true).build());
    }

    /** Only one client writes {@code revision}, so no compaction is repeated. */
    private static void compactIfDue(KVBlockingStub kv, long revision) {
        if (revision > RETAINED_REVISIONS && revision % (RETAINED_REVISIONS / 2) == 0) {
            var _ =
                    kv.compact(
                            CompactionRequest.newBuilder()
                                    .setRevision(revision - RETAINED_REVISIONS)
                                    .build());
        }
    }

    /** The lease expires during the run. */
    private long grantAndRenewLease() {
        long id = tls.call(LeaseGrpc.getLeaseGrantMethod(), "TTL: " + LEASE_SECONDS).getID();
        tls.open(LeaseGrpc.getLeaseKeepAliveMethod(), "ID: " + id).halfClose();
        return id;
    }

    private PutRequest.Builder put(ByteString key, int valueBytes) {
        return PutRequest.newBuilder().setKey(key).setValue(noise.substring(0, valueBytes));
    }

    /** Every other step has a deadline and the headers of etcd's Go client. */
    private static KVBlockingStub stub(TrainingChannel member, int step) {
        return step % 2 == 0
                ? KVGrpc.newBlockingStub(member.channel())
                : KVGrpc.newBlockingStub(asGoClient(member).channel())
                        .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    private static TrainingChannel asGoClient(TrainingChannel member) {
        return member.withHeader("client-api-version", "3.6");
    }

    /** No key of the workload has a later character. */
    private static ByteString endOf(String prefix) {
        return ByteString.copyFromUtf8(prefix + "~");
    }
}

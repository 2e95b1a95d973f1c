package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.kv.engine.Table;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** Compactions that wait until the history is deleted from the store on disk. */
final class PhysicalCompactionTest {
    private static final int KEYS = 100;

    @TempDir private Path directory;
    private TestMember member;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void start() throws Exception {
        member = TestMember.start(directory);
        kv = KVGrpc.newBlockingStub(member.channel());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void respondsOnlyAfterTheHistoryIsDeleted() {
        long revision = overwriteAllKeys(300);
        assertThat(storedChanges()).isGreaterThan(100 * KEYS); // The last ones are still buffered.

        compact(revision);

        assertThat(storedChanges()).isBetween(KEYS, 3 * KEYS);
    }

    @Test
    void doesNotWaitForHistoryThatABackupNeeds() {
        long before = overwriteAllKeys(1);
        try (var _ = member.replica().store().pin(before)) {
            compact(overwriteAllKeys(10));

            assertThat(storedChanges()).isGreaterThan(10 * KEYS);
        }
    }

    /** Returns the last revision. */
    private long overwriteAllKeys(int times) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < KEYS; i++) {
            PutRequest.Builder put =
                    PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key" + i));
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        long revision = 0;
        for (int i = 0; i < times; i++) {
            revision = kv.txn(txn.build()).getHeader().getRevision();
        }
        return revision;
    }

    private void compact(long revision) {
        var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true);
        assertThat(kv.compact(request.build()).getHeader().getRevision()).isEqualTo(revision);
    }

    private int storedChanges() {
        AtomicInteger records = new AtomicInteger();
        requireNonNull(member.replica().store().engine())
                .scan(Table.CHANGES, new byte[0], null, (_, _) -> records.incrementAndGet() > 0);
        return records.get();
    }
}

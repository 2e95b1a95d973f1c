package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The server skips reads that their clients have cancelled, so they do not delay other reads. */
final class AbandonedReadsTest {
    private static final int KEYS = 20_000;
    private static final int READS = 1_000;

    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final RangeRequest RANGE =
            RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();

    @Test
    void skipsCancelledReadsAndServesTheWaitingOne(@TempDir Path directory) throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            fill(KVGrpc.newBlockingStub(member.channel()));
            List<ListenableFuture<RangeResponse>> reads = new ArrayList<>();
            for (int i = 0; i < READS; i++) {
                reads.add(KVGrpc.newFutureStub(member.channel()).range(RANGE));
            }
            awaitArrival(member);
            reads.forEach(read -> read.cancel(true));
            assertThat(readWhenAdmitted(member).getCount()).isEqualTo(KEYS);
            assertThat(MetricsScrape.of(member).value("etcd_mvcc_range_total"))
                    .isLessThan(READS / 2.0);
        }
    }

    /**
     * Waits until all reads have arrived: this call follows them on the connection, and is never
     * rejected.
     */
    private static void awaitArrival(TestMember member) {
        var _ =
                MaintenanceGrpc.newBlockingStub(member.channel())
                        .status(StatusRequest.getDefaultInstance());
    }

    /** A slow machine rejects the read as overload until it has processed the cancellations. */
    private static RangeResponse readWhenAdmitted(TestMember member) {
        KVGrpc.KVBlockingStub kv =
                KVGrpc.newBlockingStub(member.channel()).withDeadlineAfter(60, TimeUnit.SECONDS);
        while (true) {
            try {
                return kv.range(RANGE);
            } catch (StatusRuntimeException refused) {
                assertThat(refused).hasMessageContaining("too many requests");
            }
        }
    }

    private static void fill(KVGrpc.KVBlockingStub kv) {
        for (int i = 0; i < KEYS; ) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int put = 0; put < 100; put++, i++) {
                txn.addSuccess(
                        RequestOp.newBuilder()
                                .setRequestPut(
                                        PutRequest.newBuilder()
                                                .setKey(ByteString.copyFromUtf8("k" + i))));
            }
            var _ = kv.txn(txn.build());
        }
    }
}

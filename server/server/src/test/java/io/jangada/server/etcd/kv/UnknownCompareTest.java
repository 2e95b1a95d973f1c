package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** etcd runs these transactions, although it cannot evaluate their conditions. */
final class UnknownCompareTest {
    @Test
    void rejectsUnknownResultAndTargetWithoutWriting(@TempDir Path folder) throws Exception {
        ByteString key = ByteString.copyFromUtf8("k");
        RequestOp put =
                RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key)).build();
        try (TestMember member = TestMember.start(folder)) {
            var kv = KVGrpc.newBlockingStub(member.channel());
            for (Compare.Builder compare :
                    List.of(
                            Compare.newBuilder().setResultValue(9),
                            Compare.newBuilder().setTargetValue(9))) {
                TxnRequest txn =
                        TxnRequest.newBuilder()
                                .addCompare(compare.setKey(key))
                                .addSuccess(put)
                                .addFailure(put)
                                .build();
                TestMember.assertRejected(
                        () -> kv.txn(txn),
                        Status.Code.INVALID_ARGUMENT,
                        "etcdserver: invalid compare in txn request");
            }
            assertThat(kv.range(RangeRequest.newBuilder().setKey(key).build()).getCount()).isZero();
        }
    }
}

package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeaderFieldTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 127, 128, Long.MAX_VALUE})
    void encodesAResponseAsProtobufDoes(long revision) {
        ResponseHeader.Builder header =
                ResponseHeader.newBuilder()
                        .setClusterId(-1)
                        .setMemberId(300)
                        .setRevision(revision)
                        .setRaftTerm(7);

        assertThat(HeaderField.encode(-1, 300, revision, 7))
                .isEqualTo(PutResponse.newBuilder().setHeader(header).build().toByteArray());
    }
}

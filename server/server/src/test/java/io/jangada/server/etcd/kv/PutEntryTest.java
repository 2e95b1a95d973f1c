package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.database.Commands;
import io.jangada.server.etcd.rpc.RequestMapper;

import org.junit.jupiter.api.Test;

import java.util.List;

final class PutEntryTest {
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(bytes(1)).build();

    private static ByteString bytes(int size) {
        return ByteString.copyFromUtf8("k".repeat(size));
    }

    @Test
    void writesTheBytesOfTheCommand() {
        for (int size : new int[] {0, 1, 127, 128, 1023, 20_000}) {
            for (long number : new long[] {0, 1, 64, 2L << 30, Long.MAX_VALUE}) {
                for (long lease : new long[] {number, -number - 1}) {
                    PutRequest put =
                            PUT.toBuilder()
                                    .setKey(bytes(1 + size % 1024))
                                    .setValue(bytes(size))
                                    .setLease(lease)
                                    .setPrevKv(size % 2 == 1)
                                    .build();

                    assertThat(PutEntry.tryEncode(put, number))
                            .isEqualTo(Commands.encode(RequestMapper.put(put), number));
                }
            }
        }
    }

    @Test
    void leavesAPutThatMayBeRefusedToTheValidator() {
        assertThat(
                        List.of(
                                PUT.toBuilder().clearKey(),
                                PUT.toBuilder().setKey(bytes(1025)),
                                PUT.toBuilder().setIgnoreValue(true),
                                PUT.toBuilder().setIgnoreLease(true)))
                .allSatisfy(put -> assertThat(PutEntry.tryEncode(put.build(), 1)).isNull());
    }
}

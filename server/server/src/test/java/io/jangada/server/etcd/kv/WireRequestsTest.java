package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.database.Commands;
import io.jangada.database.PutEntry;
import io.jangada.kv.Range;
import io.jangada.server.etcd.rpc.RequestMapper;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

final class WireRequestsTest {
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(bytes(1)).build();

    private static ByteString bytes(int size) {
        return ByteString.copyFromUtf8("k".repeat(size));
    }

    private static ByteBuf wire(MessageLite message) {
        return Unpooled.wrappedBuffer(message.toByteArray());
    }

    @Test
    void writesThePutsEntryWithTheBytesOfItsCommand() {
        for (int size : new int[] {0, 1, 127, 128, 1023, 20_000}) {
            for (long number : new long[] {0, 1, 64, 2L << 30, Long.MAX_VALUE}) {
                PutRequest put =
                        PUT.toBuilder()
                                .setKey(bytes(1 + size % 1024))
                                .setValue(bytes(size))
                                .setLease(number)
                                .setPrevKv(size % 2 == 1)
                                .build();

                assertThat(
                                Objects.requireNonNull(WireRequests.toPutEntry(wire(put), number))
                                        .bytes())
                        .isEqualTo(Commands.encode(RequestMapper.put(put), number));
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
                .allSatisfy(
                        put -> assertThat(WireRequests.toPutEntry(wire(put.build()), 1)).isNull());
    }

    @Test
    void readsOnlyAGetWithoutOptions() {
        RangeRequest get = RangeRequest.newBuilder().setKey(bytes(200)).build();

        assertThat(WireRequests.toGet(wire(get))).isEqualTo(RequestMapper.range(get));
        assertThat(WireRequests.toGet(wire(get.toBuilder().setRevision(1).build()))).isNull();
        assertThat(WireRequests.toGet(wire(RangeRequest.getDefaultInstance()))).isNull();
    }

    @Test
    void agreesWithProtobufOnEveryDamagedMessageThatItTakes() throws Exception {
        byte[] whole =
                PUT.toBuilder()
                        .setValue(bytes(3))
                        .setLease(1L << 40)
                        .setPrevKv(true)
                        .build()
                        .toByteArray();
        for (int length = 1; length <= whole.length; length++) {
            for (int damage = 0; damage < length * 256; damage++) {
                byte[] message = Arrays.copyOf(whole, length);
                message[damage / 256] = (byte) damage;

                PutEntry entry = WireRequests.toPutEntry(Unpooled.wrappedBuffer(message), 1);
                if (entry != null) {
                    PutRequest put = PutRequest.parseFrom(message);
                    assertThat(entry.bytes()).isEqualTo(Commands.encode(RequestMapper.put(put), 1));
                    assertThat(entry.toPutWithoutValue())
                            .isEqualTo(RequestMapper.put(put.toBuilder().clearValue().build()));
                }
                Range get = WireRequests.toGet(Unpooled.wrappedBuffer(message));
                if (get != null) {
                    assertThat(get).isEqualTo(RequestMapper.range(RangeRequest.parseFrom(message)));
                }
            }
        }
    }
}

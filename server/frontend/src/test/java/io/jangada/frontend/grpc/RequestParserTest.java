package io.jangada.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class RequestParserTest {
    private static final int UNKNOWN_FIELDS = 1000;

    /** Field 15, a varint, is unknown to every request of this test. */
    private static final ByteString UNKNOWN = ByteString.fromHex("7801".repeat(UNKNOWN_FIELDS));

    private static List<Message> flatAndNested() {
        return List.of(
                PutRequest.getDefaultInstance(),
                RangeRequest.getDefaultInstance(),
                TxnRequest.getDefaultInstance(),
                StatusRequest.getDefaultInstance());
    }

    @ParameterizedTest
    @MethodSource("flatAndNested")
    void countsEveryUnknownFieldThatItKeeps(Message prototype) {
        var parser = new RequestParser(prototype, 1 << 20);

        long counted = parser.measure(UNKNOWN, null, Long.MAX_VALUE).elements();

        assertThat(keptFields(parser)).isEqualTo(counted);
    }

    @Test
    void dropsTheUnknownFieldsOfAPut() {
        assertThat(keptFields(new RequestParser(PutRequest.getDefaultInstance(), 1 << 20)))
                .isZero();
    }

    @Test
    void keepsTheUnknownFieldsOfAStatusRequest() {
        assertThat(keptFields(new RequestParser(StatusRequest.getDefaultInstance(), 1 << 20)))
                .isEqualTo(UNKNOWN_FIELDS);
    }

    @Test
    void refusesUnknownGroupsThatNestTooDeeply() {
        var parser = new RequestParser(PutRequest.getDefaultInstance(), 1 << 20);
        var nested = ByteString.fromHex("7b".repeat(100_000));

        assertThatThrownBy(() -> parser.parse(nested, null))
                .hasMessage("INTERNAL: Invalid protobuf byte sequence");
    }

    @Test
    void parsesOneShortMessageFromItsFrame() {
        var parser = new RequestParser(PutRequest.getDefaultInstance(), 3);
        assertThat(parser.isShort(frame("00000000030a016b"))).isTrue();
        assertThat(parser.tryParseShort(frame("00000000030a016b")))
                .isEqualTo(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
    }

    /** No whole prefix, compressed, incomplete, followed by more, and above the limit. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "00000000",
                "01000000030a016b",
                "00000000030a01",
                "00000000020a0000",
                "00000000040a026b6b"
            })
    void leavesOtherBodiesToTheReader(String hex) {
        var parser = new RequestParser(PutRequest.getDefaultInstance(), 3);
        assertThat(parser.isShort(frame(hex))).isFalse();
    }

    @Test
    void leavesAShortMessageWithManyElementsToTheReader() {
        var parser = new RequestParser(TxnRequest.getDefaultInstance(), 1 << 20);
        assertThat(parser.tryParseShort(frame("00000000020a00"))).isNotNull();
        assertThat(parser.tryParseShort(frame("00000000c8" + "0a00".repeat(100)))).isNull();
    }

    private static ByteBuf frame(String hex) {
        return Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));
    }

    private static long keptFields(RequestParser parser) {
        return parser.parse(UNKNOWN, null).getUnknownFields().getField(15).getVarintList().size();
    }
}

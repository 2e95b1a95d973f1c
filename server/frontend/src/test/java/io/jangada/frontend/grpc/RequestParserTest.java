package io.jangada.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.TxnRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;

class RequestParserTest {
    private static final int UNKNOWN_FIELDS = 1000;

    /** Field 15, a varint, is unknown to every request of this test. */
    private static final MessageDeframer.Message UNKNOWN =
            new MessageDeframer.Message(ByteString.fromHex("7801".repeat(UNKNOWN_FIELDS)), false);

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
        var nested = new MessageDeframer.Message(ByteString.fromHex("7b".repeat(100_000)), false);

        assertThatThrownBy(() -> parser.parse(nested, null))
                .hasMessage("INTERNAL: Invalid protobuf byte sequence");
    }

    private static long keptFields(RequestParser parser) {
        return parser.parse(UNKNOWN, null).getUnknownFields().getField(15).getVarintList().size();
    }
}

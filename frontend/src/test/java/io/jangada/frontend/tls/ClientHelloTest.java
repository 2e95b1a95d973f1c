package io.jangada.frontend.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;

final class ClientHelloTest {
    /** Returns a handshake message, with its header of four bytes, in records of a given size. */
    private static ByteBuf records(int messageBytes, int recordBytes) {
        ByteBuf message = Unpooled.buffer().writeByte(1).writeMedium(messageBytes);
        return TlsPair.toRecords(message.writeZero(messageBytes), recordBytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 50, 1000})
    void waitsForAllRecordsOfTheHelloAndNoOthers(int recordBytes) {
        ByteBuf input = records(100, recordBytes);
        int length = input.readableBytes();
        for (int bytes = 0; bytes < length; bytes++) {
            assertThat(ClientHello.length(input.slice(0, bytes))).isEqualTo(ClientHello.INCOMPLETE);
        }
        assertThat(ClientHello.length(input)).isEqualTo(length);
        assertThat(ClientHello.length(input.writeByte(20))).isEqualTo(length);
        assertThat(input.readerIndex()).isZero();
    }

    @Test
    void limitsTheMessageAndItsRecords() {
        assertThat(ClientHello.length(records(ClientHello.MESSAGE_BYTES_MAX, 512))).isPositive();
        assertThat(ClientHello.length(records(ClientHello.MESSAGE_BYTES_MAX + 1, 512)))
                .isEqualTo(ClientHello.INVALID);
        assertThat(ClientHello.length(records(ClientHello.RECORDS_MAX - 4, 1))).isPositive();
        assertThat(ClientHello.length(records(ClientHello.RECORDS_MAX - 3, 1)))
                .isEqualTo(ClientHello.INVALID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"47", "1603014001", "1603010000", "16030100010115"})
    void leavesOtherInputToTheEngineAtOnce(String hex) {
        ByteBuf input = Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex));
        assertThat(ClientHello.length(input)).isEqualTo(ClientHello.INVALID);
    }
}

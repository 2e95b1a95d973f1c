package io.jangada.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.HexFormat;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

final class ClientHelloTest {
    private static ByteBuf hello(String... protocols) throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        SSLParameters parameters = client.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        client.setSSLParameters(parameters);
        ByteBuffer output = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), output);
        return Unpooled.wrappedBuffer(output.flip());
    }

    @ParameterizedTest
    @CsvSource({
        "h2, true",
        "grpc-exp h2, true",
        "h2 http/1.1, false",
        "http/1.0, false",
        "'', false"
    })
    void recognizesGrpcByItsProtocols(String offered, boolean grpc) throws Exception {
        ByteBuf hello = offered.isEmpty() ? hello() : hello(offered.split(" ", -1));
        assertThat(ClientHello.isIncomplete(hello)).isFalse();
        assertThat(ClientHello.isFromGrpc(hello)).isEqualTo(grpc);
        assertThat(hello.readerIndex()).isZero();
    }

    @Test
    void waitsForTheWholeRecordAndReadsNothingBeyondIt() throws Exception {
        ByteBuf hello = hello("h2");
        for (int bytes = 1; bytes < hello.readableBytes(); bytes++) {
            assertThat(ClientHello.isIncomplete(hello.slice(0, bytes))).isTrue();
        }
        for (int length = hello.getShort(3) - 1; length >= 0; length--) {
            assertThat(ClientHello.isFromGrpc(hello.setShort(3, length))).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"47", "1603014001", "1603010000"})
    void leavesOtherInputToTheEngineAtOnce(String hex) {
        ByteBuf input = Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex));
        assertThat(ClientHello.isIncomplete(input)).isFalse();
        assertThat(ClientHello.isFromGrpc(input)).isFalse();
    }
}

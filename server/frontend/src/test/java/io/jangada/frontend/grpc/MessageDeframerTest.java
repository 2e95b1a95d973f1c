package io.jangada.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

final class MessageDeframerTest {
    private static final int BYTES_MAX = 200_000;

    private final MessageDeframer deframer = new MessageDeframer(BYTES_MAX);

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 16_384, 1 << 20})
    void findsTheMessagesWhereverTheFramesEnd(int frameBytesMax) {
        Random random = new Random(frameBytesMax);
        List<byte[]> sent = new ArrayList<>();
        ByteBuf body = Unpooled.buffer();
        for (int size : new int[] {0, 1, 300, 0, BYTES_MAX, 65_536, 0}) {
            byte[] message = new byte[size];
            random.nextBytes(message);
            sent.add(message);
            body.writeByte(0).writeInt(size).writeBytes(message);
        }
        List<byte[]> received = new ArrayList<>();
        while (body.isReadable()) {
            ByteBuf frame =
                    body.readSlice(
                            Math.min(body.readableBytes(), 1 + random.nextInt(frameBytesMax)));
            while (frame.isReadable()) {
                MessageDeframer.Message message = deframer.read(frame);
                if (message != null) {
                    received.add(message.bytes().toByteArray());
                }
            }
        }
        assertThat(received).containsExactlyElementsOf(sent);
        assertThat(deframer.isInsideMessage()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {BYTES_MAX + 1, 0xffff_ffffL})
    void rejectsALongMessageAtItsPrefix(long length) {
        ByteBuf prefix = Unpooled.buffer().writeByte(0).writeInt((int) length);
        assertThatThrownBy(() -> deframer.read(prefix))
                .hasMessageEndingWith("larger than max (" + length + " vs. " + BYTES_MAX + ")");
    }

    @Test
    void reportsTheCompressionFlag() {
        assertThat(deframer.read(Unpooled.buffer().writeByte(1).writeInt(0)))
                .extracting(MessageDeframer.Message::compressed)
                .isEqualTo(true);
    }

    @Test
    void messageOfSeveralFramesTakesOneArray() {
        int frameBytes = 16 << 10;
        MessageDeframer.Message message =
                deframer.read(Unpooled.buffer().writeByte(0).writeInt(5 * frameBytes));
        while (message == null) {
            message = deframer.read(Unpooled.wrappedBuffer(new byte[frameBytes]));
        }

        assertThat(message.bytes().asReadOnlyByteBufferList()).hasSize(1);
    }
}

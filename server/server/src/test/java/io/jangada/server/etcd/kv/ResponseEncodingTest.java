package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;

import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RangeStreamResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.encoding.JsonFieldWriter;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.server.etcd.rpc.EventField;
import io.jangada.server.etcd.rpc.ProtobufResponses;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Random responses have the bytes that protobuf and its JSON printer give, wherever the buffers
 * end.
 */
final class ResponseEncodingTest {
    private static final int CASES = 500;

    /** Around the steps of a varint and of base64, and above the slice that base64 takes. */
    private static final int[] LENGTHS = {0, 1, 2, 3, 4, 100, 127, 128, 3071, 3072, 3073, 16_384};

    private final Random random = new Random(1);

    @Test
    void results() throws Exception {
        for (int i = 0; i < CASES; i++) {
            ResponseHeader header = header();
            Result.Answer result = result(0);

            assertSameEncoding(
                    ResultLayout.of(ProtobufResponses.field(header), result),
                    ProtobufResponses.of(header, result));
        }
    }

    @Test
    void chunksOfAStream() throws Exception {
        for (int i = 0; i < CASES; i++) {
            Result.RangeResult range = range();
            RangeResponse.Builder chunk = ProtobufResponses.range(header(), range).toBuilder();
            if (random.nextBoolean()) {
                chunk.clearHeader();
            }
            Message whole = RangeStreamResponse.newBuilder().setRangeResponse(chunk).build();

            assertSameEncoding(
                    ResultLayout.ofChunk(
                            chunk.hasHeader() ? ProtobufResponses.field(chunk.getHeader()) : null,
                            range),
                    whole);
        }
    }

    @Test
    void events() throws Exception {
        for (int i = 0; i < CASES; i++) {
            List<Event> events =
                    some(() -> new Event(pair(), random.nextBoolean() ? pair() : null));
            WatchResponse.Builder whole = WatchResponse.newBuilder().setWatchId(number());
            ResponseHeader header = header();
            MessageLayout layout =
                    new MessageLayout()
                            .add(ProtobufResponses.field(header))
                            .addFields(whole.build())
                            .addElements(events.size(), at -> new EventField(events.get(at)));
            for (Event event : events) {
                whole.addEvents(ProtobufResponses.event(event));
                int previousBytes = event.prev() == null ? 0 : event.prev().value().size();
                assertThat(EventField.bytesOf(event, event.kv().value().size(), previousBytes))
                        .isEqualTo(new EventField(event).bytes());
            }

            assertSameEncoding(layout, whole.setHeader(header).build());
        }
    }

    private void assertSameEncoding(MessageLayout layout, Message whole) throws Exception {
        byte[] protobuf = whole.toByteArray();
        ByteBuffer framed = ByteBuffer.allocate(5 + protobuf.length);
        framed.put((byte) 0).putInt(protobuf.length).put(protobuf);
        String json = JsonFieldWriter.PRINTER.print(whole);

        assertThat(MessageEncoder.toProtobuf(layout)).isEqualTo(protobuf);
        assertThat(inPieces(MessageEncoder.grpc(layout))).isEqualTo(framed.array());
        assertThat(MessageEncoder.toJson("", layout, ""))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(json);
        assertThat(inPieces(MessageEncoder.json("<", layout, ">")))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo('<' + json + '>');
    }

    private byte[] inPieces(MessageEncoder encoder) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (boolean complete = false; !complete; ) {
            ByteBuffer piece = ByteBuffer.allocate(1 + random.nextInt(1 << random.nextInt(13)));
            complete = encoder.fill(piece);
            assertThat(complete ? piece.position() > 0 : !piece.hasRemaining()).isTrue();
            all.write(piece.array(), 0, piece.position());
            if (random.nextBoolean()) {
                encoder.unload();
            }
        }
        return all.toByteArray();
    }

    private Result.Answer result(int depth) {
        return switch (random.nextInt(depth < 3 ? 4 : 3)) {
            case 0 -> range();
            case 1 -> new Result.PutResult(number(), random.nextBoolean() ? pair() : null);
            case 2 -> new Result.DeleteResult(number(), number(), some(this::pair));
            default ->
                    new Result.TxnResult(
                            number(), random.nextBoolean(), some(() -> result(depth + 1)));
        };
    }

    private Result.RangeResult range() {
        return new Result.RangeResult(number(), some(this::pair), random.nextBoolean(), number());
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder()
                .setClusterId(number())
                .setMemberId(number())
                .setRevision(number())
                .setRaftTerm(number())
                .build();
    }

    private KeyValue pair() {
        return new KeyValue(
                Key.wrap(bytes()), number(), number(), number(), Value.wrap(bytes()), number());
    }

    private <T> List<T> some(Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(4)).toList();
    }

    private byte[] bytes() {
        byte[] bytes = new byte[LENGTHS[random.nextInt(1 + random.nextInt(LENGTHS.length))]];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns zero, or a number of any length and sign. */
    private long number() {
        return random.nextInt(4) == 0 ? 0 : random.nextLong() >> random.nextInt(Long.SIZE);
    }
}

package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.JsonFieldWriter;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.streaming.PieceWriter;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Command;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.rpc.ProtobufResponses;
import io.jangada.server.etcd.state.ResultMemory;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.concurrent.ImmediateEventExecutor;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** A streamed response has the bytes that protobuf and its JSON printer give for the whole. */
final class ResultLayoutTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setClusterId(-1).setRevision(300).setRaftTerm(2).build();
    private static final long LEASE = -7;
    private static final Range ALL = Range.of(KeyRange.ALL);

    /** Around the steps of a varint, and above a piece. */
    private static final int[] VALUE_BYTES = {0, 1, 105, 127, 128, 16_383, 16_384, 140_000};

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopThread() {
        thread.shutdownNow();
    }

    private static Store filled() {
        Store store = Store.open(new MemoryEngineDirectory().create(), 1 << 20);
        Result _ = store.apply(new LeaseGrant(LEASE, 100), Long.MAX_VALUE);
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            byte[] value = new byte[i >= 184 ? VALUE_BYTES[i % 8] : random.nextInt(200)];
            random.nextBytes(value);
            Put put =
                    new Put(
                            Key.of("k" + i % 150),
                            Value.copyOf(ByteBuffer.wrap(value)),
                            i % 3 == 0 ? LEASE : 0,
                            false,
                            false,
                            false);
            assertThat(store.apply(put, Long.MAX_VALUE)).isInstanceOf(Result.PutResult.class);
        }
        return store;
    }

    @Test
    void everyKindOfResultIsEncodedAsAWhole() throws Exception {
        Store store = filled();
        Range sorted = ALL.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.VERSION));
        Range none = Range.of(KeyRange.of(Key.of("absent")));
        for (Range range :
                List.of(
                        ALL,
                        ALL.limit(7),
                        ALL.limit(120),
                        sorted,
                        sorted.limit(120),
                        ALL.filter(new Range.Filter(90, 0, 0, 0)),
                        ALL.withKeysOnly(),
                        ALL.withCountOnly(),
                        none)) {
            Result.RangeResult result = (Result.RangeResult) store.range(range, streaming());
            assertSameEncoding(
                    ResultLayout.of(ProtobufResponses.field(HEADER), result),
                    ProtobufResponses.range(HEADER, result));
        }

        Put withPrevious = new Put(Key.of("k41"), Value.EMPTY, 0, true, false, false);
        Txn empty = new Txn(List.of(), List.of(), List.of());
        Txn inner = new Txn(List.of(), List.of(ALL, empty, withPrevious), List.of());
        DeleteRange some = new DeleteRange(new KeyRange(Key.of("k1"), Key.of("k2")), true);
        Result.TxnResult txn =
                (Result.TxnResult)
                        apply(
                                store,
                                new Txn(
                                        List.of(),
                                        List.of(
                                                none,
                                                inner,
                                                Put.of(Key.of("new"), Value.EMPTY),
                                                some,
                                                ALL),
                                        List.of()));
        assertThat(ResultMemory.hasStoredPairs(txn)).isTrue();
        assertSameEncoding(
                ResultLayout.of(ProtobufResponses.field(HEADER), txn),
                ProtobufResponses.txn(HEADER, txn));

        Result.PutResult put = (Result.PutResult) apply(store, withPrevious);
        assertSameEncoding(
                ResultLayout.of(ProtobufResponses.field(HEADER), put),
                ProtobufResponses.put(HEADER, put));

        Result.DeleteResult delete =
                (Result.DeleteResult) apply(store, new DeleteRange(KeyRange.ALL, true));
        assertSameEncoding(
                ResultLayout.of(ProtobufResponses.field(HEADER), delete),
                ProtobufResponses.delete(HEADER, delete));
    }

    @Test
    void loadsASmallPairAgainWithoutTheStore() {
        StoredPairs stored =
                (StoredPairs) ((Result.RangeResult) filled().range(ALL, streaming())).kvs();
        var pairs =
                new ResultLayout.ReadAheadPairs(
                        new Field(RangeResponse.getDescriptor(), RangeResponse.KVS_FIELD_NUMBER),
                        stored);
        byte[] first = MessageEncoder.toProtobuf(new MessageLayout().add(pairs.load(0)));
        stored.close();

        assertThat(MessageEncoder.toProtobuf(new MessageLayout().add(pairs.load(0))))
                .isEqualTo(first);
    }

    @Test
    void measuresAListWithoutTheStore() {
        Result.RangeResult result = (Result.RangeResult) filled().range(ALL, streaming());
        var whole = ProtobufResponses.range(HEADER, result);
        StoredPairs.release(result);

        MessageLayout layout = ResultLayout.of(ProtobufResponses.field(HEADER), result);

        assertThat(layout.bytes()).isEqualTo(whole.getSerializedSize());
        assertThat(layout.elementBytesMax())
                .isEqualTo(
                        whole.getKvsList().stream()
                                .mapToInt(Message::getSerializedSize)
                                .max()
                                .orElseThrow());
    }

    private static ResultBudget streaming() {
        return ResultBudget.unlimited()
                .streamAbove(0)
                .rescanAbove(10)
                .limitSortedKeys(100)
                .sortInPasses();
    }

    private static Result apply(Store store, Command command) {
        return store.apply(command, Long.MAX_VALUE, streaming());
    }

    private void assertSameEncoding(MessageLayout layout, Message whole) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PieceWriter.Sink sink =
                (piece, _, _) -> {
                    out.writeBytes(ByteBufUtil.getBytes(piece));
                    piece.release();
                    return ImmediateEventExecutor.INSTANCE.newSucceededFuture(true);
                };
        byte[] encoded = whole.toByteArray();
        assertThat(write(layout, MessageEncoder.grpc(layout), sink)).isEqualTo(Status.OK);
        assertThat(out.toByteArray())
                .isEqualTo(
                        ByteBuffer.allocate(5 + encoded.length)
                                .put((byte) 0)
                                .putInt(encoded.length)
                                .put(encoded)
                                .array());

        out.reset();
        assertThat(write(layout, MessageEncoder.json("<", layout, ">"), sink)).isEqualTo(Status.OK);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .isEqualTo('<' + JsonFieldWriter.PRINTER.print(whole) + '>');
    }

    private Status write(MessageLayout layout, MessageEncoder encoder, PieceWriter.Sink sink) {
        var message = new StreamedMessage(layout, thread, Status::fromThrowable, () -> {});
        return new PieceWriter(message, encoder, ByteBufAllocator.DEFAULT, thread, sink)
                .start()
                .join();
    }
}

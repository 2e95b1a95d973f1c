package io.jangada.frontend.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.JsonFieldWriter;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A client takes one piece at a time, on a clock that the test advances. */
final class ElementReloadingTest {
    private static final Field KVS =
            new Field(RangeResponse.getDescriptor(), RangeResponse.KVS_FIELD_NUMBER);
    private static final RangeResponse WHOLE =
            RangeResponse.newBuilder()
                    .addKvs(pair(5, 1_400_000))
                    .addKvs(pair(6, 7))
                    .addKvs(pair(200_000, 300_001))
                    .build();

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final MemoryAccount account = new MemoryAccount(128 << 20, "", () -> 0);
    private boolean waitsForConnection;
    private final CallMemory call =
            new CallSlot(account.newClient(), channel.eventLoop()) {
                @Override
                protected boolean waitsForConnection() {
                    return waitsForConnection;
                }
            }.memory();
    private final Reservation other = account.newClient().newReservation(MemoryKind.RESPONSES);
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final StreamedMessage message =
            new StreamedMessage(
                    new MessageLayout()
                            .addMeasured(
                                    WHOLE.getKvsCount(),
                                    this::load,
                                    WHOLE.getSerializedSize(),
                                    WHOLE.getKvs(0).getSerializedSize()),
                    Runnable::run,
                    Status::fromThrowable,
                    () -> {});
    private ChannelPromise pendingWrite = channel.newPromise();
    private int loads;

    @Test
    void loadsEachElementOnceWhileMemoryIsFree() {
        readToEnd(start(false));
        assertThat(loads).isEqualTo(WHOLE.getKvsCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reloadedElementsContinueAtTheSameByte(boolean json) throws Exception {
        CompletableFuture<Status> result = start(json);
        assertThat(other.tryResize(account.totalBytes())).isFalse();
        passTime();
        assertThat(call.bytes()).isLessThan(320 << 10);
        readToEnd(result);
        assertThat(loads).isGreaterThanOrEqualTo(received.size() / StreamedMessage.PIECE_BYTES);
        ByteString expected =
                json
                        ? ByteString.copyFrom(
                                JsonFieldWriter.PRINTER.print(WHOLE), StandardCharsets.UTF_8)
                        : WHOLE.toByteString();
        assertThat(
                        ByteString.copyFrom(received.toByteArray())
                                .substring(json ? 0 : 5)
                                .equals(expected))
                .isTrue();
    }

    @Test
    void congestedConnectionReloadsNothingForItsOwnWaitingCalls() {
        waitsForConnection = true;
        CompletableFuture<Status> result = start(false);
        Reservation own = call.client().newReservation(MemoryKind.RESPONSES);
        assertThat(own.resizeOrWait(account.totalBytes(), () -> {})).isFalse();
        readToEnd(result);
        assertThat(loads).isEqualTo(WHOLE.getKvsCount());
    }

    @Test
    void begunResponseFinishesWhileOthersKeepItsMemory() {
        CompletableFuture<Status> result = startAndLoseMemory();
        Reservation newcomer = account.newClient().newReservation(MemoryKind.RESPONSES);
        assertThat(newcomer.resizeOrWait(2 << 20, () -> {})).isFalse();
        readToEnd(result);
        assertThat(call.bytes()).isLessThan(320 << 10);
    }

    @Test
    void promptClientGetsItsElementBackBeforeNewResponses() {
        CompletableFuture<Status> result = startAndLoseMemory();
        Reservation newcomer = account.newClient().newReservation(MemoryKind.RESPONSES);
        assertThat(newcomer.resizeOrWait(4 << 20, () -> {})).isFalse();
        takeAtOnce(2);
        long workingBytes = StreamedMessage.workingBytes(message.layout);
        other.forceResize(
                account.attainableBytes(MemoryKind.RESPONSES)
                        - account.bytesMax(MemoryKind.RESPONSES) / 2
                        - workingBytes);
        assertThat(newcomer.bytes()).isZero();
        assertThat(call.bytes()).isEqualTo(workingBytes);

        int loadsBefore = loads;
        takeAtOnce(20);
        assertThat(result).isCompletedWithValue(Status.OK);
        assertThat(loads - loadsBefore).isEqualTo(WHOLE.getKvsCount());
    }

    @Test
    void closingTheMessageEndsItsWait() {
        CompletableFuture<Status> result = startAndLoseMemory();
        takeAtOnce(2);
        assertThat(account.waiterCount(MemoryKind.RESPONSES)).isOne();
        message.close();
        takeAtOnce(1);
        assertThat(result).isCompletedWithValue(Status.CANCELLED);
        assertThat(account.waiterCount(MemoryKind.RESPONSES)).isZero();
        assertThat(channel.runScheduledPendingTasks()).as("the next timer").isEqualTo(-1);
    }

    private CompletableFuture<Status> startAndLoseMemory() {
        CompletableFuture<Status> result = start(false);
        assertThat(other.resizeOrWait(account.freeBytes(MemoryKind.RESPONSES) + 1, () -> {}))
                .isFalse();
        passTime();
        assertThat(other.bytes()).isPositive();
        return result;
    }

    private void takeAtOnce(int pieces) {
        for (int i = 0; i < pieces; i++) {
            pendingWrite.trySuccess();
            channel.runPendingTasks();
        }
    }

    /** Other responses hold so much that this one encodes no piece ahead. */
    private CompletableFuture<Status> start(boolean json) {
        account.newClient()
                .newReservation(MemoryKind.RESPONSES)
                .forceResize(account.bytesMax(MemoryKind.RESPONSES) / 2);
        channel.freezeTime();
        call.response().forceResize(StreamedMessage.workingBytes(message.layout));
        message.adaptTo(call);
        PieceWriter.Sink sink =
                (piece, _, _) -> {
                    received.writeBytes(ByteBufUtil.getBytes(piece));
                    piece.release();
                    pendingWrite = channel.newPromise();
                    return pendingWrite;
                };
        MessageEncoder encoder =
                json
                        ? MessageEncoder.json("", message.layout, "")
                        : MessageEncoder.grpc(message.layout);
        return new PieceWriter(message, encoder, channel.alloc(), channel.eventLoop(), sink)
                .start();
    }

    private void passTime() {
        channel.runPendingTasks();
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    private void readToEnd(CompletableFuture<Status> result) {
        for (int i = 0; i < 100 && !result.isDone(); i++) {
            pendingWrite.trySuccess();
            passTime();
        }
        assertThat(result).isCompletedWithValue(Status.OK);
    }

    private static KeyValue pair(int keyBytes, int valueBytes) {
        byte[] bytes = new byte[keyBytes + valueBytes];
        new Random(keyBytes).nextBytes(bytes);
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(bytes, 0, keyBytes))
                .setValue(ByteString.copyFrom(bytes, keyBytes, valueBytes))
                .setLease(1)
                .build();
    }

    private MessagePart load(int index) {
        loads++;
        assertThat(
                        call.response().bytes() >= StreamedMessage.workingBytes(message.layout)
                                || Thread.holdsLock(PieceWriter.RELOADING))
                .as("only one element at a time is loaded without memory")
                .isTrue();
        return new MessagePart() {
            @Override
            public long bytes() {
                return KVS.sizeOfMessage(WHOLE.getKvs(index).getSerializedSize());
            }

            @Override
            public void writeTo(FieldWriter out) {
                out.beginMessage(KVS, WHOLE.getKvs(index).getSerializedSize());
                out.writeFields(WHOLE.getKvs(index));
                out.endMessage(KVS);
            }
        };
    }
}

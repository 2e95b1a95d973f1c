package io.jangada.frontend.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.BytesValue;

import io.grpc.Status;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** What a response holds while it encodes ahead. The test plays the executor and the socket. */
final class PieceWriterTest {
    private static final int ELEMENTS = 400;
    private static final Field VALUE = new Field(BytesValue.getDescriptor(), 1);

    private record Zeros(int length) implements MessagePart {
        @Override
        public long bytes() {
            return VALUE.sizeOfBytes(length);
        }

        @Override
        public void writeTo(FieldWriter out) {
            out.writeBytes(VALUE, new byte[length]);
        }
    }

    private record Write(ByteBuf piece, ChannelPromise taken) {}

    private static final Zeros ELEMENT = new Zeros(10_000);

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final MemoryAccount account = new MemoryAccount(128 << 20, "", () -> 0);
    private final CallMemory call = new CallSlot(account.newClient(), channel.eventLoop()).memory();
    private final Reservation other = account.newClient().newReservation(MemoryKind.RESPONSES);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Write> unsent = new ArrayDeque<>();
    private final MessageLayout layout = new MessageLayout();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private long sentBytes;
    private boolean loaderIsPaused = true;

    @Test
    void encodesAWindowAheadAndPaysForIt() {
        CompletableFuture<Status> result = start(message(_ -> ELEMENT));
        runAll();
        assertThat(unsent).hasSize(PieceMemory.PIECES_MAX);

        sendAll();

        assertThat(result).isCompletedWithValue(Status.OK);
        assertThat(sentBytes).isEqualTo(5 + layout.bytes());
        assertNothingIsHeld();
    }

    @Test
    void returnsToOnePieceWhenOtherResponsesNeedTheMemory() {
        CompletableFuture<Status> result = start(message(_ -> ELEMENT));
        runAll();
        other.forceResize(account.freeBytes(MemoryKind.RESPONSES) / 2);

        for (int i = 0; i < 2 * PieceMemory.PIECES_MAX; i++) {
            sendOne();
        }

        assertThat(unsent).hasSize(1);
        assertThat(call.bytes()).isEqualTo(StreamedMessage.workingBytes(layout));
        sendAll();
        assertThat(result).isCompletedWithValue(Status.OK);
    }

    @Test
    void releasesPiecesThatAreEncodedWhileTheClientLeaves() {
        CompletableFuture<Status> result = start(message(_ -> ELEMENT));
        runAll();
        while (tasks.isEmpty()) {
            take(unsent.remove());
            channel.runPendingTasks();
        }
        for (Write write : unsent) {
            write.piece.release();
            write.taken.setFailure(new ClosedChannelException());
        }
        unsent.clear();

        runAll();

        assertThat(result).isCompletedWithValue(Status.CANCELLED);
        assertThat(unsent).isEmpty();
        assertNothingIsHeld();
    }

    @Test
    void reportsAFaultAfterTheEarlierPiecesAreSent() {
        CompletableFuture<Status> result =
                start(
                        message(index -> {
                            if (index == 50) {
                                throw Status.UNAVAILABLE.asRuntimeException();
                            }
                            return ELEMENT;
                        }));
        runAll();
        assertThat(result).isNotDone();

        sendAll();

        assertThat(result).isCompletedWithValue(Status.UNAVAILABLE);
        assertNothingIsHeld();
    }

    @Test
    void closedMessageEncodesNoFurtherPiece() {
        StreamedMessage message = message(_ -> ELEMENT);
        CompletableFuture<Status> result = start(message);
        runAll();

        message.close();
        sendAll();

        assertThat(result).isCompletedWithValue(Status.CANCELLED);
        assertThat(sentBytes)
                .isEqualTo((long) PieceMemory.PIECES_MAX * StreamedMessage.PIECE_BYTES);
        assertNothingIsHeld();
    }

    @Test
    void neverCompletesAMessageWhoseElementsHaveAnotherSize() {
        CompletableFuture<Status> result =
                start(message(index -> index == 7 ? new Zeros(10_001) : ELEMENT));
        runAll();

        sendAll();

        assertThat(result.join().getCause()).hasMessageContaining("longer than");
        assertThat(sentBytes).isLessThan(layout.bytes());
        assertNothingIsHeld();
    }

    private StreamedMessage message(IntFunction<MessagePart> load) {
        var loader =
                new MessageLayout.ElementLoader() {
                    @Override
                    public MessagePart load(int index) {
                        loaderIsPaused = false;
                        return load.apply(index);
                    }

                    @Override
                    public void pause() {
                        loaderIsPaused = true;
                    }
                };
        layout.addMeasured(ELEMENTS, loader, ELEMENTS * ELEMENT.bytes(), ELEMENT.length);
        return new StreamedMessage(
                layout, tasks::add, Status::fromThrowable, () -> released.complete(true));
    }

    private CompletableFuture<Status> start(StreamedMessage message) {
        call.response().forceResize(StreamedMessage.workingBytes(layout));
        message.adaptTo(call);
        PieceWriter.Sink socket =
                (piece, _, _) -> {
                    Write write = new Write(piece, channel.newPromise());
                    unsent.add(write);
                    return write.taken;
                };
        return new PieceWriter(
                        message,
                        MessageEncoder.grpc(layout),
                        allocator,
                        channel.eventLoop(),
                        socket)
                .start();
    }

    private void runAll() {
        do {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
                assertThat(loaderIsPaused).as("a loader is paused between two tasks").isTrue();
            }
            channel.runPendingTasks();
        } while (!tasks.isEmpty());
        assertThat(call.bytes()).isGreaterThanOrEqualTo(2 * allocator.metric().usedDirectMemory());
    }

    private void take(Write write) {
        sentBytes += write.piece.readableBytes();
        write.piece.release();
        write.taken.setSuccess();
    }

    private void sendOne() {
        take(unsent.remove());
        runAll();
    }

    private void sendAll() {
        while (!unsent.isEmpty()) {
            sendOne();
        }
    }

    private void assertNothingIsHeld() {
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        assertThat(call.bytes()).isEqualTo(call.response().bytes());
        assertThat(released).isDone();
    }
}

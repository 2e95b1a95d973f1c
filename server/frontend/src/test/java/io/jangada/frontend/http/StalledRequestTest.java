package io.jangada.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.Status;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseStatus;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One upload, whose bytes and clock the test drives. */
final class StalledRequestTest implements RequestBody.Listener {
    private static final int LENGTH = 1 << 20;

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final MemoryAccount account =
            new MemoryAccount(100 << 20, "", client.eventLoop().ticker()::nanoTime);
    private final List<HttpExchange> exchanges = new ArrayList<>();
    private final List<Status> failures = new ArrayList<>();
    private boolean paused;
    private boolean idle;

    @BeforeEach
    void startUpload() {
        client.freezeTime();
        new HttpServer(
                        new HttpServer.Settings(2, 100, Duration.ZERO, ConnectionSteering.NONE),
                        new ConnectionTable(account),
                        exchanges::add,
                        RefusalListener.NONE,
                        new BlockingExecutor())
                .accept(client, new HttpServer.Port(new InetSocketAddress(0), true, null));
        send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + LENGTH + "\r\n\r\n");
        body().read(this);
        assertThat(exchanges.getFirst().memory().reserveUpload(LENGTH, _ -> {})).isTrue();
    }

    @Override
    public boolean onData(ByteBuf data) {
        data.skipBytes(paused ? 0 : data.readableBytes());
        return !paused;
    }

    @Override
    public boolean mayBeSilent() {
        return idle;
    }

    @Override
    public void onEnd(boolean last) {}

    @Override
    public void onFailed(Status failure) {
        failures.add(failure);
        exchanges.getFirst().respond(HttpResponseStatus.REQUEST_TIMEOUT);
    }

    private RequestBody body() {
        return exchanges.getFirst().body();
    }

    private void send(String bytes) {
        client.writeInbound(Unpooled.copiedBuffer(bytes, ISO_8859_1));
    }

    private void sendFor(int seconds, int bytesPerSecond) {
        for (int i = 0; i < seconds && client.isOpen(); i++) {
            send("x".repeat(bytesPerSecond));
            client.advanceTimeBy(1, TimeUnit.SECONDS);
            client.runPendingTasks();
            client.runPendingTasks();
        }
    }

    private void makeAnotherCallWait() {
        assertThat(
                        account.newClient()
                                .newReservation(MemoryKind.UPLOADS)
                                .resizeOrWait(account.totalBytes(), () -> {}))
                .isFalse();
    }

    @Test
    void silentClientLosesItsMemoryAndThenItsConnection() {
        sendFor(Transfer.IDLE_SECONDS_MAX, 0);
        assertThat(failures).isEmpty();
        sendFor(1, 0);
        assertThat(failures).containsExactly(RequestErrors.STALLED);
        assertThat(account.usedBytes(MemoryKind.UPLOADS)).isZero();
        sendFor(Transfer.IDLE_SECONDS_MAX + 1, 0);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void trickleLastsOnlyUntilAnotherCallWaits() {
        sendFor(100, 1);
        assertThat(failures).isEmpty();
        makeAnotherCallWait();
        sendFor(1, 1);
        assertThat(failures).containsExactly(RequestErrors.STALLED);
        assertThat(account.waiterCount(MemoryKind.UPLOADS)).isZero();
    }

    @Test
    void slowButSteadyClientKeepsItsMemoryWhileOthersWait() {
        makeAnotherCallWait();
        sendFor(45, 20_000);
        assertThat(failures).isEmpty();
    }

    private CallMemory newWaitingCall(Duration timeout) {
        // Its own event loop never runs, so the wait does not time out.
        CallMemory call =
                new CallSlot(account.newClient(), new EmbeddedChannel().eventLoop()).memory();
        call.slot().setTimeout(timeout.toNanos());
        assertThat(call.reserveUpload(account.totalBytes(), _ -> {})).isFalse();
        return call;
    }

    @Test
    void newCallWithAShortTimeoutGetsTheMemoryOfASilentClientInTime() {
        for (int i = 0; i < 300; i++) {
            makeAnotherCallWait();
        }
        CallMemory call = newWaitingCall(Duration.ofSeconds(5));
        sendFor(Transfer.UPLOAD_STEP_SECONDS_MAX, 0);
        assertThat(failures).isEmpty();
        sendFor(1, 0);
        assertThat(failures).containsExactly(RequestErrors.STALLED);
        assertThat(call.bytes()).isPositive();
    }

    @Test
    void neitherAPausedRequestNorAnIdleStreamIsStalled() {
        makeAnotherCallWait();
        paused = true;
        send("x");
        sendFor(100, 0);
        paused = false;
        idle = true;
        body().resume();
        sendFor(100, 0);
        assertThat(failures).isEmpty();
    }
}

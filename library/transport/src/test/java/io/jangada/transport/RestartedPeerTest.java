package io.jangada.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/** Tests a peer that starts again while the connections of its previous start are still open. */
class RestartedPeerTest {
    /** The position of the type in an HTTP/2 frame, and the type of a keep-alive ping. */
    private static final int FRAME_TYPE_OFFSET = 3;

    private static final byte PING = 6;

    @TempDir private Path directory;
    private int portA;
    private int portB;

    @BeforeEach
    void setUp() throws IOException {
        portA = FreePorts.free();
        portB = FreePorts.free();
    }

    private TestTransport start(long self, int port, long peer, int peerPort) throws IOException {
        TransportSettings settings = TestTransport.settings(self, port, peer, peerPort);
        Path data = directory.resolve("member-" + self);
        return new TestTransport(settings, TestTransport.boot(settings, data)).start();
    }

    @Test
    void rebootedPeerIsAcceptedWithoutWaitingForKeepAlive() throws IOException {
        try (TestTransport b = start(2, portB, 1, portA);
                FaultyProxy proxy = new FaultyProxy(portB)) {
            try (TestTransport before = start(1, portA, 2, proxy.port())) {
                before.awaitConnected();
                proxy.makeHalfOpen();
            }
            try (TestTransport after = start(1, portA, 2, proxy.port())) {
                after.awaitConnected();
                b.awaitConnected();
            }

            assertThat(proxy.resetCauses())
                    .isNotEmpty()
                    .noneMatch(frame -> frame[FRAME_TYPE_OFFSET] == PING);
        }
    }

    @Test
    void runningPeerKeepsItsConnectionsWhileACopyIsDeferred()
            throws IOException, InterruptedException {
        try (TestTransport b = start(2, portB, 1, portA);
                TestTransport original = start(1, portA, 2, portB)) {
            original.awaitConnected();
            b.awaitConnected();
            original.lost.clear();
            try (TestTransport copy = start(1, FreePorts.free(), 2, portB)) {
                Await.until(() -> copy.traffic().failures() >= 10);

                assertThat(copy.traffic().activeOut()).isZero();
            }

            assertThat(original.send(2, TestTransport.heartbeat(1))).isTrue();
            assertThat(b.next().frame()).isEqualTo(TestTransport.heartbeat(1));
            assertThat(original.lost).isEmpty();
        }
    }
}

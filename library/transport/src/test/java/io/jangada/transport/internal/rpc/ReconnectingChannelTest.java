package io.jangada.transport.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.jangada.testing.FreePorts;
import io.jangada.transport.Address;
import io.jangada.transport.internal.socket.ClientSockets;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

final class ReconnectingChannelTest {
    private final Address address =
            Objects.requireNonNull(Address.of("http://127.0.0.1:" + FreePorts.free()));
    private long nowMillis;

    @Test
    void pauseDoublesUpToItsLimitUntilACallSucceeds() throws CallFailure {
        try (ClientSockets sockets = new ClientSockets()) {
            var port =
                    new ReconnectingChannel(
                            () -> sockets.connect(address, null), () -> nowMillis * 1_000_000);
            for (long pause : List.of(100L, 200L, 400L, 800L, 1600L, 2000L, 2000L)) {
                assertPauses(port, pause);
            }
            port.onCallEnded(port.open(), null);
            assertPauses(port, 100);
        }
    }

    private void assertPauses(ReconnectingChannel port, long millis) throws CallFailure {
        var channel = port.open();
        var refusal = new CallFailure(address, Status.UNAVAILABLE, false);
        port.onCallEnded(channel, refusal);
        port.onCallEnded(channel, refusal);

        nowMillis += millis * 3 / 4;
        assertThatThrownBy(port::open)
                .hasMessage(refusal.getMessage())
                .matches(thrown -> !((CallFailure) thrown).mayHaveRun());
        nowMillis += millis / 4;
        assertThat(channel.isShutdown()).isTrue();
        assertThat(port.open()).isNotSameAs(channel);
    }
}

package io.jangada.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

final class ConnectionSteeringTest {
    private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.1");

    private final ConnectionSteering steering = new ConnectionSteering(() -> true, () -> false);

    @Test
    void failsOnePromptReconnectOfThatClient() {
        steering.failNextConnection(CLIENT, 0);
        assertThat(steering.takeFailure(InetAddress.ofLiteral("127.0.0.2"), 1)).isFalse();
        assertThat(steering.takeFailure(CLIENT, 1)).isTrue();
        assertThat(steering.takeFailure(CLIENT, 1)).isFalse();

        steering.failNextConnection(CLIENT, 0);
        assertThat(steering.takeFailure(CLIENT, TimeUnit.SECONDS.toNanos(2))).isFalse();
    }

    @Test
    void boundsTheExpectedReconnects() {
        int tooMany = ConnectionSteering.RECONNECTS_MAX + 1;
        IntStream.range(0, tooMany).forEach(_ -> steering.failNextConnection(CLIENT, 0));
        assertThat(IntStream.range(0, tooMany).filter(_ -> steering.takeFailure(CLIENT, 1)))
                .hasSize(ConnectionSteering.RECONNECTS_MAX);
    }
}

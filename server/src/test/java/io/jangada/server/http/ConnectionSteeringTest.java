package io.jangada.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.http.ConnectionSteering.Action;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

final class ConnectionSteeringTest {
    private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.1");

    private final ConnectionSteering steering = new ConnectionSteering(() -> true, () -> false);

    @Test
    void failsOnePromptReconnectOfThatClient() {
        steering.expectReconnect(CLIENT, Action.FAIL, 0);
        assertThat(steering.takeAction(InetAddress.ofLiteral("127.0.0.2"), 1))
                .isEqualTo(Action.DELAY);
        assertThat(steering.takeAction(CLIENT, 1)).isEqualTo(Action.FAIL);
        assertThat(steering.takeAction(CLIENT, 1)).isEqualTo(Action.DELAY);

        steering.expectReconnect(CLIENT, Action.FAIL, 0);
        assertThat(steering.takeAction(CLIENT, TimeUnit.SECONDS.toNanos(2)))
                .isEqualTo(Action.DELAY);
    }

    @Test
    void boundsTheExpectedReconnects() {
        int tooMany = ConnectionSteering.RECONNECTS_MAX + 1;
        IntStream.range(0, tooMany).forEach(_ -> steering.expectReconnect(CLIENT, Action.FAIL, 0));
        assertThat(
                        IntStream.range(0, tooMany)
                                .filter(_ -> steering.takeAction(CLIENT, 1) == Action.FAIL))
                .hasSize(ConnectionSteering.RECONNECTS_MAX);
    }
}

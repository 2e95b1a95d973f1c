package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Each connection has its own event loop, whose clock advances only when the test says so. */
class AcceptThrottleTest {
    private static final int SOCKETS_MAX = 3 * AcceptThrottle.CONCURRENT_SETUPS_MAX + 1;

    private final AcceptThrottle throttle = new AcceptThrottle(SOCKETS_MAX);
    private final EmbeddedChannel acceptor = frozenChannel();

    @BeforeEach
    void install() {
        acceptor.pipeline().addFirst(throttle);
    }

    @Test
    void acceptsOneMoreConnectionForEachFinishedSetup() {
        List<EmbeddedChannel> first = flood();
        assertThat(first).hasSize(AcceptThrottle.CONCURRENT_SETUPS_MAX);
        assertThat(acceptor.inboundMessages()).containsExactlyElementsOf(first);

        advanceTime(first.getLast(), AcceptThrottle.SETUP_DELAY_MILLIS);

        assertThat(flood()).hasSize(1);
    }

    @Test
    void stuckEventLoopsDoNotBlockAccepting() {
        List<EmbeddedChannel> stuck = flood();

        advanceTime(acceptor, AcceptThrottle.SETUP_TIMEOUT_MILLIS);

        assertThat(flood()).hasSize(AcceptThrottle.CONCURRENT_SETUPS_MAX);
        stuck.forEach(each -> advanceTime(each, AcceptThrottle.SETUP_TIMEOUT_MILLIS));
        assertThat(flood()).as("a slot is not released twice").isEmpty();
    }

    @Test
    void stuckEventLoopsHoldNoMoreSocketsThanTheLimit() {
        List<EmbeddedChannel> stuck = floodRepeatedly();
        assertThat(stuck).hasSize(SOCKETS_MAX);

        stuck.getFirst().finish();
        acceptor.runPendingTasks();

        assertThat(floodRepeatedly()).hasSize(1);
    }

    @Test
    void listenersShareTheSocketLimit() {
        EmbeddedChannel other = frozenChannel();
        other.pipeline().addFirst(throttle);
        EmbeddedChannel connection = frozenChannel();
        other.writeInbound(connection);
        assertThat(floodRepeatedly()).hasSize(SOCKETS_MAX - 1);

        connection.finish();
        other.runPendingTasks();

        assertThat(flood()).hasSize(1);
    }

    @Test
    void closedConnectionTakesNoSlot() {
        EmbeddedChannel closed = frozenChannel();
        closed.finish();
        acceptor.writeInbound(closed);

        assertThat(flood()).hasSize(AcceptThrottle.CONCURRENT_SETUPS_MAX);
    }

    private List<EmbeddedChannel> floodRepeatedly() {
        List<EmbeddedChannel> accepted = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            accepted.addAll(flood());
            advanceTime(acceptor, AcceptThrottle.SETUP_TIMEOUT_MILLIS);
        }
        return accepted;
    }

    /** Offers more connections than the throttle allows, and returns the accepted ones. */
    private List<EmbeddedChannel> flood() {
        List<EmbeddedChannel> accepted = new ArrayList<>();
        while (acceptor.config().isAutoRead()
                && accepted.size() < 2 * AcceptThrottle.CONCURRENT_SETUPS_MAX) {
            accepted.add(frozenChannel());
            acceptor.writeInbound(accepted.getLast());
        }
        return accepted;
    }

    private static EmbeddedChannel frozenChannel() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        return channel;
    }

    private static void advanceTime(EmbeddedChannel channel, long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }
}

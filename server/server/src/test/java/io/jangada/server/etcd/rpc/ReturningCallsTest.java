package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.stream.IntStream;

final class ReturningCallsTest {
    private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.1");
    private static final long SECOND = 1_000_000_000;

    private final ReturningCalls watches = new ReturningCalls(ReturningCalls.ARRIVALS);

    private static ReturningCalls.Id id(int request) {
        return new ReturningCalls.Id(CLIENT, request);
    }

    private void arriveAllButOnce() {
        for (int i = 1; i < ReturningCalls.ARRIVALS; i++) {
            assertThat(watches.onArrival(id(0), true, 0)).isFalse();
        }
    }

    @Test
    void recognizesOnlyTheSameWatchOfTheSameAddress() {
        arriveAllButOnce();
        assertThat(watches.onArrival(id(1), true, SECOND)).isFalse();
        assertThat(
                        watches.onArrival(
                                new ReturningCalls.Id(InetAddress.ofLiteral("127.0.0.2"), 0),
                                true,
                                SECOND))
                .isFalse();
        assertThat(watches.onArrival(id(0), true, SECOND)).isTrue();
    }

    @Test
    void takesCallsThatArriveTogetherForSeveral() {
        arriveAllButOnce();
        assertThat(watches.onArrival(id(0), true, 1)).isFalse();
    }

    @Test
    void startsAgainIfTheWatchDidNotWaitForItsConnection() {
        arriveAllButOnce();
        assertThat(watches.onArrival(id(0), false, 0)).isFalse();
        assertThat(watches.onArrival(id(0), true, SECOND)).isFalse();
    }

    @Test
    void forgetsAWatchThatStaysAway() {
        arriveAllButOnce();
        assertThat(watches.onArrival(id(0), true, ReturningCalls.ABSENCE_NANOS_MAX + 1)).isFalse();
    }

    @Test
    void forgetsTheOldestWatchAtItsLimit() {
        arriveAllButOnce();
        IntStream.rangeClosed(1, ReturningCalls.CALLS_MAX)
                .forEach(other -> watches.onArrival(id(other), true, 0));
        assertThat(watches.onArrival(id(0), true, SECOND)).isFalse();
    }
}

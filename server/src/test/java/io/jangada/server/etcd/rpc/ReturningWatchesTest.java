package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchRequest;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.stream.IntStream;

final class ReturningWatchesTest {
    private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.1");

    private final ReturningWatches watches = new ReturningWatches();

    private static WatchRequest from(long revision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setStartRevision(revision))
                .build();
    }

    private void arriveAllButOnce() {
        for (int i = 1; i < ReturningWatches.ARRIVALS; i++) {
            assertThat(watches.onArrival(CLIENT, from(0), true, 0)).isFalse();
        }
    }

    @Test
    void recognizesOnlyTheSameWatchOfTheSameAddress() {
        arriveAllButOnce();
        assertThat(watches.onArrival(CLIENT, from(1), true, 0)).isFalse();
        assertThat(watches.onArrival(InetAddress.ofLiteral("127.0.0.2"), from(0), true, 0))
                .isFalse();
        assertThat(watches.onArrival(CLIENT, from(0), true, 0)).isTrue();
    }

    @Test
    void startsAgainIfTheWatchDidNotWaitForItsConnection() {
        arriveAllButOnce();
        assertThat(watches.onArrival(CLIENT, from(0), false, 0)).isFalse();
        arriveAllButOnce();
    }

    @Test
    void forgetsAWatchThatStaysAway() {
        arriveAllButOnce();
        assertThat(watches.onArrival(CLIENT, from(0), true, ReturningWatches.ABSENCE_NANOS_MAX + 1))
                .isFalse();
    }

    @Test
    void forgetsTheOldestWatchAtItsLimit() {
        arriveAllButOnce();
        IntStream.rangeClosed(1, ReturningWatches.WATCHES_MAX)
                .forEach(other -> watches.onArrival(CLIENT, from(other), true, 0));
        assertThat(watches.onArrival(CLIENT, from(0), true, 0)).isFalse();
    }
}

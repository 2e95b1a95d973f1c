package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.history.ClientOperation;
import io.jangada.sim.internal.history.Request;
import io.jangada.sim.internal.history.Response;

import org.junit.jupiter.api.Test;

import java.util.List;

final class StaleReadDetectorTest {
    private static ClientOperation put(long invoked, long returned, long revision) {
        Request put = new Request.Put("k", "v" + revision);
        return ClientOperation.answered(0, put, invoked, returned, Response.written(revision));
    }

    @Test
    void readIsStaleIfItMissesEarlierAcknowledgedRevision() {
        List<ClientOperation> history =
                List.of(
                        put(0, 10, 7),
                        put(0, 30, 6),
                        ClientOperation.unknown(1, put(0, 1, 9).request(), 0));
        StaleReadDetector.ObservedRead early = new StaleReadDetector.ObservedRead(10, 0, 50, 5);
        StaleReadDetector.ObservedRead stale = new StaleReadDetector.ObservedRead(11, 0, 50, 6);
        StaleReadDetector.ObservedRead later = new StaleReadDetector.ObservedRead(31, 0, 50, 6);
        StaleReadDetector.ObservedRead fresh = new StaleReadDetector.ObservedRead(31, 0, 50, 7);
        assertThat(StaleReadDetector.staleReads(List.of(early, stale, later, fresh), history))
                .containsExactly(stale, later);
    }
}

package io.jangada.node.session;

import static io.jangada.node.session.SessionLimits.WINDOW;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class RequestTrackerTest {
    private static final SessionId SESSION = new SessionId(3, 4);

    private final RequestTracker tracker = new RequestTracker(SESSION);

    private RequestId begin() {
        return requireNonNull(tracker.tryBegin());
    }

    @Test
    void firstIncompleteWaitsForTheOldestRequest() {
        RequestId first = begin();
        assertThat(first).isEqualTo(new RequestId(SESSION, 1, 1));
        tracker.complete(begin());
        RequestId third = begin();
        assertThat(third).isEqualTo(new RequestId(SESSION, 3, 1));
        tracker.complete(first);
        tracker.complete(first);
        assertThat(tracker.inFlight()).isEqualTo(1);
        RequestId fourth = begin();
        assertThat(fourth).isEqualTo(new RequestId(SESSION, 4, 3));
        tracker.complete(third);
        tracker.complete(fourth);
        assertThat(begin()).isEqualTo(new RequestId(SESSION, 5, 5));
    }

    @Test
    void oneOldRequestHoldsTheWindow() {
        RequestId oldest = begin();
        for (int i = 1; i < WINDOW; i++) {
            tracker.complete(begin());
        }
        assertThat(tracker.tryBegin()).isNull();
        tracker.complete(oldest);
        assertThat(begin()).isEqualTo(new RequestId(SESSION, WINDOW + 1, WINDOW + 1));
    }

    @Test
    void threadsGetDistinctSequenceNumbers() {
        List<CompletableFuture<List<Long>>> threads =
                Stream.generate(() -> CompletableFuture.supplyAsync(this::beginQuarterOfWindow))
                        .limit(4)
                        .toList();
        assertThat(threads.stream().flatMap(each -> each.join().stream()).distinct())
                .hasSize(WINDOW);
        assertThat(tracker.tryBegin()).isNull();
    }

    private List<Long> beginQuarterOfWindow() {
        return IntStream.range(0, WINDOW / 4).mapToObj(_ -> begin().sequence()).toList();
    }

    @Test
    void rejectsRequestOfAnotherSession() {
        begin();
        assertThatThrownBy(() -> tracker.complete(new RequestId(new SessionId(3, 5), 1, 1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(tracker.inFlight()).isEqualTo(1);
    }
}

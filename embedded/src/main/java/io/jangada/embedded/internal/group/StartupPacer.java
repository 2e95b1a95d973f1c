package io.jangada.embedded.internal.group;

import io.jangada.embedded.RaftNode;
import io.jangada.embedded.internal.member.RequestGate;
import io.jangada.node.internal.sharedlog.SharedLog;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Spaces the batches of the shared log while a host's replicas open and catch up, so that they
 * share its fsyncs. The interval shrinks with the number of those that are not ready yet.
 */
final class StartupPacer {
    private static final Duration INTERVAL_PER_REPLICA = Duration.ofNanos(100_000);

    /** An election takes several writes in a row. */
    private static final int INTERVALS_PER_ELECTION_TIMEOUT_MIN = 10;

    /** Groups that stay without a leader must not slow the others for good. */
    private static final int REVIEWS_MAX = 60;

    private final SharedLog log;
    private final RequestGate gate;
    private final Duration electionTimeout;

    /** Starts to pace {@code log} for the opening of so many replicas. */
    StartupPacer(SharedLog log, RequestGate gate, Duration electionTimeout, int replicas) {
        this.log = log;
        this.gate = gate;
        this.electionTimeout = electionTimeout;
        pace(replicas);
    }

    void onOpened(Collection<? extends RaftNode<?>> replicas) {
        review(List.copyOf(replicas), REVIEWS_MAX);
    }

    private void review(List<RaftNode<?>> replicas, int reviewsLeft) {
        List<RaftNode<?>> waiting =
                reviewsLeft == 0 || gate.stopped() != null
                        ? List.of()
                        : replicas.stream()
                                .filter(replica -> !replica.node().readiness().isReady())
                                .toList();
        pace(waiting.size());
        if (!waiting.isEmpty()) {
            var unused =
                    gate.environment()
                            .timer()
                            .schedule(
                                    () -> review(waiting, reviewsLeft - 1),
                                    electionTimeout.toNanos() / 2,
                                    TimeUnit.NANOSECONDS);
        }
    }

    private void pace(int replicas) {
        log.setBatchInterval(
                Math.min(
                        INTERVAL_PER_REPLICA.toNanos() * replicas,
                        electionTimeout.toNanos() / INTERVALS_PER_ELECTION_TIMEOUT_MIN));
    }
}

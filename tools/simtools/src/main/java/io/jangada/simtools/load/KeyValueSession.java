package io.jangada.simtools.load;

import io.jangada.kv.Result;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.SessionOutcome;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionError;
import io.jangada.node.session.SessionId;
import io.jangada.raft.Bytes;
import io.jangada.sim.internal.world.SessionCase;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Answer.Failure;
import io.jangada.sim.world.Cluster;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The session of a {@link KeyValueClient}, which has one write in flight. It is opened in the
 * background. A retry that takes effect twice makes the history non-linearizable.
 */
final class KeyValueSession {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);
    private static final long OPEN_INTERVAL_NANOS = 1_000_000_000;

    private final Cluster<Result> cluster;
    private @Nullable SessionId id;
    private long sequence;
    private long nextOpenNanos;
    private int openings;

    KeyValueSession(Cluster<Result> cluster) {
        this.cluster = cluster;
    }

    /** Returns the id for a new write, or null while no session is open. */
    @Nullable RequestId nextRequest() {
        if (id != null) {
            sequence++;
            return new RequestId(id, sequence, sequence);
        }
        if (cluster.now() >= nextOpenNanos) {
            nextOpenNanos = cluster.now() + OPEN_INTERVAL_NANOS;
            cluster.call(
                    openings++ % cluster.members(),
                    member -> member.openSession(IDLE_TIMEOUT),
                    this::onOpened);
        }
        return null;
    }

    private void onOpened(Answer<OpenSessionOutcome> answer) {
        if (answer instanceof Answer.Got(OpenSessionOutcome.Opened(var opened))) {
            id = opened;
            sequence = 0;
        }
    }

    /** Sends one attempt. */
    void propose(int member, RequestId request, Bytes command, Consumer<Answer<Result>> done) {
        cluster.<SessionOutcome<Result>>call(
                member,
                target -> target.propose(request, command),
                answer ->
                        done.accept(
                                switch (answer) {
                                    case Answer.Got(var outcome) -> onOutcome(request, outcome);
                                    case Answer.Failed(var how) -> new Answer.Failed<>(how);
                                }));
    }

    private Answer<Result> onOutcome(RequestId request, SessionOutcome<Result> outcome) {
        if (outcome instanceof SessionOutcome.Applied<Result> applied) {
            if (applied.repeated()) {
                cluster.count(SessionCase.RETRY_FROM_CACHE.label());
            }
            return new Answer.Got<>(applied.result());
        }
        if (outcome instanceof SessionOutcome.Rejected<Result>(var error)) {
            if (error == SessionError.EXPIRED && request.session().equals(id)) {
                id = null;
            }
            return new Answer.Failed<>(Failure.REFUSED);
        }
        boolean withoutEffect =
                outcome instanceof SessionOutcome.Failed<Result>(var why)
                        && !why.mayHaveBeenApplied();
        return new Answer.Failed<>(withoutEffect ? Failure.NOT_SENT : Failure.UNAVAILABLE);
    }
}

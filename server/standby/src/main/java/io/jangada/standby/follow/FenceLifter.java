package io.jangada.standby.follow;

import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Attempt;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Lifts the fences of the attempts that this standby has given up. It keeps looking, because the
 * request that raises one may arrive at the source at any later time.
 */
final class FenceLifter extends PeriodicCall {
    private static final System.Logger LOG = System.getLogger(FenceLifter.class.getName());
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Each try goes to the source's next endpoint. */
    private static final int FAILURES_TO_REPORT = 3;

    private Attempt attempt = Attempt.NONE;
    private boolean isLifted;
    private int failures;
    private String failure = "";

    FenceLifter(FollowContext context, TaskLoop loop) {
        super(context, loop, INTERVAL);
    }

    /**
     * @param state null unless this member leads a standby
     */
    void update(@Nullable StandbyState state) {
        Attempt now = state == null ? Attempt.NONE : state.attempt();
        if (!now.equals(attempt)) {
            attempt = now;
            isLifted = false;
            failures = 0;
            setRunning(false);
            setRunning(now.hasGivenUp(now.fenceId()) && now.fenceId() != 0);
        }
    }

    @Override
    void onFailure(StandbyException why) {
        failures++;
        failure = why.reason();
    }

    @Override
    CompletableFuture<Void> runRound(SessionLink link) {
        if (context.endpoints().isEmpty()) {
            failures = FAILURES_TO_REPORT;
            throw StandbyException.failed("the leader " + FollowContext.NO_SOURCE);
        }
        return link.askControl(SourceControl::fences)
                .thenApply(fences -> fences.stream().filter(attempt::hasGivenUp).toList())
                .thenCompose(givenUp -> Scope.inTurn(givenUp, id -> liftOne(link, id)))
                .thenRun(() -> isLifted = true);
    }

    private static CompletableFuture<Void> liftOne(SessionLink link, long id) {
        String news = "the standby has lifted its fence, and the source takes writes again";
        return link.askControl(source -> source.liftFence(id))
                .thenRun(() -> LOG.log(System.Logger.Level.INFO, news));
    }

    /** Whether it is too early to say anything of the latest attempt's fence. */
    boolean isPending() {
        return attempt.fenceId() != 0 && !isLifted && failures < FAILURES_TO_REPORT;
    }

    /** Says why the latest attempt's fence may still stand; empty if it is lifted. */
    String problem() {
        return attempt.fenceId() == 0 || isLifted || failures == 0
                ? ""
                : "the source may still be fenced, until the standby reaches it: " + failure;
    }
}

package io.jangada.standby.follow;

import io.jangada.standby.source.StandbyException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Repeats an exchange with the source outside any session, over one connection while that lasts.
 */
abstract class PeriodicCall {
    final FollowContext context;
    final TaskLoop loop;
    private final Duration interval;
    private @Nullable SessionLink link;

    PeriodicCall(FollowContext context, TaskLoop loop, Duration interval) {
        this.context = context;
        this.loop = loop;
        this.interval = interval;
    }

    abstract CompletableFuture<Void> runRound(SessionLink link);

    abstract void onFailure(StandbyException failure);

    /** The first round begins at once. */
    void setRunning(boolean runs) {
        if (runs && link == null) {
            connect(Duration.ZERO);
        } else if (!runs && link != null) {
            link.close();
            link = null;
        }
    }

    private void connect(Duration pause) {
        link = new SessionLink(context, loop);
        runAfter(pause, link);
    }

    private void runAfter(Duration pause, SessionLink own) {
        CompletableFuture<Void> round = own.scope.sleep(pause).thenCompose(_ -> runRound(own));
        var _ =
                round.whenComplete((_, thrown) -> {
                    if (thrown == null) {
                        runAfter(interval, own);
                    } else {
                        own.close();
                        connect(interval);
                        onFailure(StandbyException.of(thrown));
                    }
                });
    }
}

package io.jangada.standby.follow;

import io.jangada.standby.source.StandbyException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Repeats an exchange with the source outside any session, over one connection while that lasts.
 */
final class PeriodicCall {
    private final FollowContext context;
    private final TaskLoop loop;
    private final Duration interval;
    private final Function<SessionLink, CompletableFuture<Void>> round;
    private final Consumer<StandbyException> onFailure;
    private @Nullable SessionLink link;

    PeriodicCall(
            FollowContext context,
            TaskLoop loop,
            Duration interval,
            Function<SessionLink, CompletableFuture<Void>> round,
            Consumer<StandbyException> onFailure) {
        this.context = context;
        this.loop = loop;
        this.interval = interval;
        this.round = round;
        this.onFailure = onFailure;
    }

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
        SessionLink own = new SessionLink(context, loop);
        link = own;
        CompletableFuture<?> _ =
                own.scope
                        .sleep(pause)
                        .thenCompose(_ ->
                                Scope.repeat(() ->
                                        round.apply(own)
                                                .thenCompose(_ -> own.scope.sleep(interval))
                                                .thenApply(_ -> true)))
                        .exceptionally(thrown -> {
                            own.close();
                            connect(interval);
                            onFailure.accept(StandbyException.of(thrown));
                            return null;
                        });
    }
}

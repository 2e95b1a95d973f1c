package io.jangada.standby.follow;

import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.SourceControl.Role;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Fence;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyState;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The requests with which a cluster gives up its writes. Any member serves them, after a
 * linearizable read, and any thread may call the methods.
 */
public final class Demotion {
    private static final int REQUESTS_MAX = 16;

    private final FollowContext context;
    private final TaskLoop loop;

    /** Owned by the loop's thread. */
    private final List<CompletableFuture<?>> running = new ArrayList<>();

    Demotion(FollowContext context, TaskLoop loop) {
        this.context = context;
        this.loop = loop;
    }

    /** Once it completes, no command changes the store until the fence is lifted. */
    public CompletableFuture<Void> raiseFence(Fence fence) {
        return run(link ->
                link.tryPropose(new StandbyCommand.RaiseFence(fence))
                        .thenAccept(hadEffect -> {
                            if (!hadEffect) {
                                StandbyState state = link.state();
                                throw StandbyException.refused(
                                        state.isStandby()
                                                ? "it is a standby"
                                                : state.fence().isRaised()
                                                        ? "it is already fenced for "
                                                                + state.fence().successor()
                                                        : "that promotion is over");
                            }
                        }));
    }

    /** Has no effect on another fence. */
    public CompletableFuture<Void> liftFence(long id) {
        return run(link -> link.tryPropose(new StandbyCommand.LiftFence(id)).thenApply(_ -> null));
    }

    /**
     * Fails unless this member can log in there, as it must to follow.
     *
     * @param clusterId that of the standby which must be there; 0 for any cluster
     */
    public CompletableFuture<Void> checkReaches(String endpoints, long clusterId) {
        return run(link -> {
            link.connectTo(context.source().normalize(endpoints));
            return link.askControl(SourceControl::describe)
                    .thenCompose(found ->
                            link.ask(SourceConnection::position)
                                    .thenAccept(position -> {
                                        if (clusterId != 0
                                                && (found.role() != Role.STANDBY
                                                        || position.clusterId() != clusterId)) {
                                            throw StandbyException.failed(
                                                    "those endpoints lead to another cluster; give"
                                                        + " the standby an --advertise-client-urls"
                                                        + " that the source reaches");
                                        }
                                    }));
        });
    }

    /** Yields whether the fence's successor has been promoted behind it, and takes writes. */
    public CompletableFuture<Boolean> hasTakenOver(Fence fence) {
        return run(link -> {
            link.connectTo(context.source().normalize(fence.successor()));
            return link.askControl(SourceControl::describe)
                    .thenApply(found ->
                            found.role() == Role.PROMOTED
                                    && found.histories().hasToken(fence.id()));
        });
    }

    /** See {@link Rejoin}. A repetition does no harm. */
    public CompletableFuture<RejoinResult> rejoin(RejoinRequest request) {
        return run(link -> new Rejoin(link, request).run());
    }

    private <T> CompletableFuture<T> run(Function<SessionLink, CompletableFuture<T>> work) {
        return loop.call(() -> {
            // It has no users yet, so any caller could have its password sent anywhere.
            if (isNewStandby()) {
                throw StandbyException.refused(
                        "this standby has no copy of its source yet; to change the source, correct"
                                + " --follow");
            }
            running.removeIf(CompletableFuture::isDone);
            if (running.size() >= REQUESTS_MAX) {
                throw StandbyException.failed("too many such requests are in progress");
            }
            CompletableFuture<T> result = new SessionLink(context, loop).serve(work);
            running.add(result);
            return result;
        });
    }

    void failAll(StandbyException why) {
        running.forEach(result -> result.completeExceptionally(why));
    }

    private boolean isNewStandby() {
        StandbyState state = context.machine().state();
        return state.isStandby()
                ? !state.hasData()
                : !context.source().configured().isEmpty() && context.machine().isUnused();
    }
}

package io.jangada.standby.follow;

import io.jangada.database.ForkRequest;
import io.jangada.kv.Fork;
import io.jangada.kv.History;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.SourceControl.Role;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Attempt;
import io.jangada.standby.state.StandbyCommand;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The two halves of a planned promotion within one session. Whatever takes long comes before the
 * fence, because no cluster takes writes between the fence and the fork.
 */
record PlannedPromotion(SessionLink link, SourceMonitor monitor, MetadataSync metadata) {
    private static final Duration CATCH_UP_POLL = Duration.ofMillis(2);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

    /** The source is fenced only while the standby trails it by less than this. */
    private static final Duration LAG_MAX = Duration.ofMillis(500);

    /** Returns the fork of a promotion that happens now. */
    static Fork newFork(FollowContext context, long token, Fork.Jump jump) {
        return new Fork(
                context.random().getAsLong() | 1,
                token,
                History.Cause.PROMOTED,
                context.wallClock().millis(),
                context.host().clusterVersion() >= ForkRequest.SHORT_JUMP_CLUSTER_VERSION
                        ? jump
                        : Fork.Jump.MICROSECONDS,
                0);
    }

    /**
     * Fences etcd or Jangada. It checks again afterwards if authentication was off, so after a
     * refusal the caller must lift the fence.
     */
    static CompletableFuture<?> fence(SessionLink link, long fenceId) {
        CompletableFuture<Boolean> hadAuth = requireKeepsAuth(link);
        return hadAuth.thenCompose(_ ->
                        link.askControl(source ->
                                source.raiseFence(fenceId, link.context.host().clientUrls())))
                .thenCompose(_ -> hadAuth.join() ? hadAuth : requireKeepsAuth(link));
    }

    /** Yields whether authentication is on, and fails if a fence would then open the source. */
    private static CompletableFuture<Boolean> requireKeepsAuth(SessionLink link) {
        return link.ask(SourceConnection::isAuthEnabled)
                .thenCompose(hasAuth ->
                        hasAuth
                                ? link.askControl(SourceControl::findUnsafeMember)
                                        .thenApply(PlannedPromotion::requireNone)
                                : CompletableFuture.completedFuture(false));
    }

    private static boolean requireNone(String unsafeMember) {
        if (!unsafeMember.isEmpty()) {
            throw StandbyException.refused(
                    "the fence would let anyone turn off the source's authentication, because %s; upgrade every member to etcd 3.5.36 or later, or else stop the writers, run \"jangada standby verify\", stop etcd, and promote with --force"
                            .formatted(unsafeMember));
        }
        return true;
    }

    /** Leaves the source as it is. */
    CompletableFuture<String> prepare(boolean isSwitchover) {
        return supervised(
                Scope.done()
                        .thenCompose(_ -> checkRoles(isSwitchover))
                        .thenCompose(_ -> link.askControl(SourceControl::fences))
                        .thenAccept(this::requireNoOtherFence)
                        .thenCompose(_ -> metadata.exclusively(() -> metadata.sync(true)))
                        .thenCompose(_ -> requireKeepsAuth(link))
                        .thenCompose(_ -> catchUp()));
    }

    /** Fences the source, drains it, verifies the result, and forks. */
    CompletableFuture<String> finish(long fenceId) {
        return supervised(
                fence(link, fenceId)
                        .thenCompose(_ -> link.askControl(SourceControl::fences))
                        .thenAccept(this::requireNoOtherFence)
                        .thenCompose(_ -> monitor.check())
                        .thenCompose(revision ->
                                awaitRevision(revision, now())
                                        .thenCompose(_ ->
                                                metadata.exclusively(
                                                        () -> verifyAndFork(revision, fenceId)))));
    }

    /** Yields the reason of a refusal, if any. Only other failures end the session. */
    private CompletableFuture<String> supervised(CompletableFuture<Void> half) {
        var refusal = half.thenApply(_ -> "").exceptionally(StandbyException::reasonOfRefusal);
        link.supervise(refusal);
        return refusal;
    }

    private CompletableFuture<Void> checkRoles(boolean isSwitchover) {
        StandbyHost host = link.context.host();
        String lackOfRoom = link.context.describeLackOfRoom(link.store().bytes());
        Role role = monitor.description().role();
        if (!lackOfRoom.isEmpty()) {
            throw StandbyException.refused(lackOfRoom);
        }
        if (role == Role.STANDBY) {
            throw StandbyException.refused(
                    "the source is itself a standby, whose own source would go on taking writes;"
                            + " promote that standby first");
        }
        if (isSwitchover && role == Role.ETCD) {
            throw StandbyException.refused(
                    "the source is etcd, which cannot follow this cluster; use \"jangada standby"
                            + " promote\"");
        }
        return isSwitchover
                ? link.askControl(
                        source -> source.checkReaches(host.clientUrls(), host.clusterId()))
                : Scope.done();
    }

    private void requireNoOtherFence(List<Long> fences) {
        for (long id : fences) {
            if (!Attempt.isAtMost(id, link.state().attempt().fenceId())) {
                throw StandbyException.refused(
                        monitor.description().role() == Role.ETCD
                                ? "the source has a CORRUPT alarm for member ID %s: it is damaged, or another standby has taken over"
                                        .formatted(Long.toUnsignedString(id))
                                : "the source is fenced, because another cluster takes over from"
                                        + " it");
            }
        }
    }

    private CompletableFuture<Void> catchUp() {
        long startNanos = now();
        return Scope.repeat(() ->
                monitor.check()
                        .thenCompose(revision -> {
                            long askedNanos = now();
                            return awaitRevision(revision, startNanos)
                                    .thenApply(_ -> now() - askedNanos > LAG_MAX.toNanos());
                        }));
    }

    private CompletableFuture<Void> awaitRevision(long revision, long startNanos) {
        return Scope.repeat(() -> {
            long reached = link.store().revision();
            if (reached >= revision) {
                return CompletableFuture.completedFuture(false);
            }
            if (now() - startNanos > CATCH_UP_TIMEOUT.toNanos()) {
                throw StandbyException.refused(
                        "the standby is at revision %d, and the source at %d; try again when it has caught up"
                                .formatted(reached, revision));
            }
            return link.scope.sleep(CATCH_UP_POLL).thenApply(_ -> true);
        });
    }

    private CompletableFuture<Void> verifyAndFork(long revision, long fenceId) {
        return metadata.sync(false)
                .thenCompose(_ -> new HistoryCheck(link).compareLastChanges())
                .thenCompose(_ -> monitor.check())
                .thenCompose(last -> {
                    if (last != revision) {
                        throw StandbyException.refused(
                                "the source has gone from revision %d to %d although it was fenced"
                                        .formatted(revision, last));
                    }
                    monitor.onApplied();
                    Fork fork = newFork(link.context, fenceId, Fork.Jump.GAP);
                    return link.propose(
                            new StandbyCommand.TakeOver(revision, false, fork, monitor.mark()),
                            "the promotion was overtaken");
                });
    }

    private long now() {
        return link.context.clock().now();
    }
}

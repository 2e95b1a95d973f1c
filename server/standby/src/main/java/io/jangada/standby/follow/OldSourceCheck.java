package io.jangada.standby.follow;

import io.jangada.standby.source.SourceConnection.Position;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Promotion.OldSource;
import io.jangada.standby.state.StandbyCommand.ReportOldSource;
import io.jangada.standby.state.StandbyState;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Acts on one position of a promoted cluster's old source, and records what has become of it.
 *
 * @param state is older than the position
 * @param fenceProblem learns why the fence cannot be raised again, or "" if nothing is wrong
 */
record OldSourceCheck(
        SessionLink link, StandbyState state, Position position, Consumer<String> fenceProblem) {
    private static final System.Logger LOG = System.getLogger(OldSourceMonitor.class.getName());
    private static final int REPLACED_CLUSTER_VERSION = 5;

    /** Says what the promoted cluster lacks of its old source; empty if nothing is known. */
    static String describeLoss(StandbyState state) {
        long last = state.promotion().lastRevision();
        if (state.promotion().oldSource() != OldSource.FOLLOWS && state.mark().revision() > last) {
            return "the old source has changes that this cluster lacks, in its revisions %d to %d"
                    .formatted(last + 1, state.mark().revision());
        }
        return state.promotion().oldSource() == OldSource.HAS_OTHER_USERS
                ? "the old source has changes of users or roles that this cluster lacks"
                : "";
    }

    CompletableFuture<Void> makeFollow() {
        String urls = link.context.host().clientUrls();
        return link.askControl(old -> old.follow(urls, state.attempt().fenceId()))
                .thenCompose(_ -> report(0, OldSource.FOLLOWS));
    }

    /** Raises a lifted fence again, unless another etcd has replaced the one that had it. */
    CompletableFuture<Void> guardEtcd() {
        return new SourceMonitor(link, state.mark())
                .hasSameLog(position)
                .thenCompose(hasSameLog ->
                        hasSameLog && position.revision() >= state.mark().revision()
                                ? link.askControl(SourceControl::fences)
                                        .thenCompose(this::keepFenced)
                                        .thenCompose(_ -> reportChanges())
                                : reportReplaced());
    }

    /** Only a snapshot of this cluster is likely to have brought etcd to its first revision. */
    private CompletableFuture<Void> keepFenced(List<Long> fences) {
        long id = state.attempt().fenceId();
        if (fences.contains(id) || position.revision() >= state.promotion().firstRevision()) {
            fenceProblem.accept("");
            return Scope.done();
        }
        String lifted = "the old source's fence was lifted";
        return PlannedPromotion.fence(link, id)
                .thenRun(() -> LOG.log(Level.WARNING, lifted + ", and is raised again"))
                .exceptionallyCompose(thrown -> {
                    StandbyException failure = StandbyException.of(thrown);
                    String reason = failure.reason().split(";", 2)[0];
                    fenceProblem.accept(
                            lifted + ", so stop that source; it cannot be raised again: " + reason);
                    return failure.kind() == StandbyException.Kind.REFUSED
                            ? link.askControl(old -> old.liftFence(id))
                            : CompletableFuture.failedFuture(failure);
                });
    }

    /** A new log grows, and would in time pass for the old one. */
    private CompletableFuture<Void> reportReplaced() {
        fenceProblem.accept("");
        if (link.context.host().clusterVersion() < REPLACED_CLUSTER_VERSION) {
            return Scope.done();
        }
        // First, because the applied report closes the link, perhaps before its own outcome.
        LOG.log(Level.INFO, "another etcd has replaced the old source, and is left alone");
        return report(0, OldSource.REPLACED);
    }

    CompletableFuture<Void> reportChanges() {
        return link.ask(old -> old.authVersion(link.context.machine().auth().enabled()))
                .thenApply(users ->
                        users.text().equals(state.auth().version())
                                ? state.promotion().oldSource()
                                : OldSource.HAS_OTHER_USERS)
                .thenCompose(news -> report(position.revision(), news));
    }

    CompletableFuture<Void> report(long revision, OldSource news) {
        if (revision <= state.mark().revision() && news == state.promotion().oldSource()) {
            return Scope.done();
        }
        return link.propose(new ReportOldSource(state.promotion().firstRevision(), revision, news))
                .thenRun(() -> {
                    String loss = describeLoss(link.state());
                    if (describeLoss(state).isEmpty() && !loss.isEmpty()) {
                        LOG.log(Level.ERROR, loss + "; keep all writers off " + state.sourceName());
                    }
                });
    }
}

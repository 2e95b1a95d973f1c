package io.jangada.standby.follow;

import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceConnection.LogEnd;
import io.jangada.standby.source.SourceConnection.Position;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.SourceControl.Description;
import io.jangada.standby.source.SourceControl.Role;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Route;
import io.jangada.standby.state.SourceMark;
import io.jangada.standby.state.StandbyCommand;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the source where it is. That gives the lag, and shows a source that was wiped or restored,
 * which may well have the same cluster ID.
 */
final class SourceMonitor {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int CHECKS_PER_MARK = 5;
    private static final int UNREACHED_MAX = 3600;

    private record Sample(long revision, long startMillis) {}

    private final SessionLink link;

    /** The source's revisions that the store has yet to reach, oldest first. */
    private final Queue<Sample> unreached = new ArrayDeque<>();

    private SourceMark mark;
    private long checks;
    private @Nullable Description description;

    SourceMonitor(SessionLink link, SourceMark known) {
        this.link = link;
        this.mark = known;
    }

    /** Checks the source until that fails, and replicates the mark now and then. */
    CompletableFuture<Void> run() {
        return Scope.repeat(() ->
                link.scope
                        .sleep(INTERVAL)
                        .thenCompose(_ -> check())
                        .thenCompose(_ -> adoptHistory())
                        .thenCompose(
                                _ -> checks++ % CHECKS_PER_MARK == 0 ? replicate() : Scope.done())
                        .thenApply(_ -> true));
    }

    private CompletableFuture<Void> replicate() {
        return link.state().hasCopy()
                ? link.propose(new StandbyCommand.SetMark(mark()))
                        .thenCompose(_ -> discoverMembers())
                : Scope.done();
    }

    private CompletableFuture<Void> discoverMembers() {
        return link.askControl(SourceControl::clientUrls)
                .thenCompose(urls ->
                        urls.equals(link.state().route().members())
                                ? Scope.done()
                                : link.propose(new StandbyCommand.SetMembers(urls)));
    }

    /** The stream of revisions cannot pass a jump, so the next session has to. */
    private CompletableFuture<Void> adoptHistory() {
        History due = HistoryAdoption.findDue(link, description().histories());
        if (due != null && due.cause() != History.Cause.FOUNDED) {
            throw StandbyException.failed(
                    "the source was %s, which begins a new history".formatted(due.cause().text()));
        }
        return due == null ? Scope.done() : link.propose(new StandbyCommand.AdoptHistory(due));
    }

    /** As of the latest check, of which there must have been one. */
    Description description() {
        return Objects.requireNonNull(description);
    }

    /** Returns the source's revision, or fails if its history cannot be the standby's. */
    CompletableFuture<Long> check() {
        // Only what was known before the question bounds the answer.
        SourceMark known = mark;
        long ownRevision = link.store().revision();
        long startMillis = link.context.wallClock().millis();
        return link.ask(SourceConnection::logEnd)
                .thenCompose(before ->
                        askPosition(known, ownRevision)
                                .thenApply(position -> {
                                    record(position, before, startMillis);
                                    return position.revision();
                                }));
    }

    private CompletableFuture<Position> askPosition(SourceMark known, long ownRevision) {
        Histories own = link.store().histories();
        return link.ask(SourceConnection::position)
                .thenCompose(position ->
                        describe()
                                .thenCompose(_ -> prove(known, own, ownRevision, position))
                                .thenApply(_ -> position));
    }

    /** etcd has neither roles nor histories, so it is asked only once. */
    private CompletableFuture<Void> describe() {
        return description != null && description.role() == Role.ETCD
                ? Scope.done()
                : link.askControl(SourceControl::describe).thenAccept(now -> description = now);
    }

    private CompletableFuture<Void> prove(
            SourceMark known, Histories own, long ownRevision, Position position) {
        Description source = description();
        if (!link.state().hasCopy()) {
            requireAssigned(position, source);
            return Scope.done();
        }
        requireContinuation(known, ownRevision, position);
        // Only etcd's snapshots show the histories that it has kept from a backup.
        Histories theirs =
                source.role() == Role.ETCD && own.endsInEtcd() ? own : source.histories();
        HistoryAdoption.requireContinuation(own, ownRevision, theirs);

        // A fork and a standby make revisions without a log entry for each.
        boolean showsRestoreInLog =
                source.role() == Role.ETCD
                        || (source.role() == Role.PRIMARY
                                && own.current() == null
                                && own.lastRevisionSharedWith(source.histories())
                                        == Long.MAX_VALUE);
        return showsRestoreInLog
                ? askLogEndAfter(position, known)
                        .thenAccept(after -> requireSameLog(known, position, after))
                : Scope.done();
    }

    /**
     * The copy after a rejoin replaces data, so it must be of the cluster that the operator meant.
     */
    private void requireAssigned(Position position, Description source) {
        Route route = link.state().route();
        if (!route.assigned().isEmpty()
                && (position.clusterId() != link.state().mark().clusterId()
                        || (route.historyId() != 0
                                && !source.histories().includes(route.historyId())))) {
            throw new StandbyException(
                    StandbyException.Kind.OTHER_CLUSTER,
                    "the source is no longer the cluster that this one was told to rejoin");
        }
    }

    /**
     * A Jangada member may publish its status after a read has shown the newer store, but does so
     * before it serves another linearizable read. A log that looks new is therefore asked again.
     */
    private CompletableFuture<LogEnd> askLogEndAfter(Position position, SourceMark known) {
        return link.ask(SourceConnection::logEnd)
                .thenCompose(end ->
                        isSameLog(known, position, end)
                                ? CompletableFuture.completedFuture(end)
                                : link.ask(SourceConnection::position)
                                        .thenCompose(_ -> link.ask(SourceConnection::logEnd)));
    }

    /** Whether etcd, at this position, continues the log of the mark that this monitor knows. */
    CompletableFuture<Boolean> hasSameLog(Position position) {
        return askLogEndAfter(position, mark).thenApply(end -> isSameLog(mark, position, end));
    }

    static void requireContinuation(SourceMark known, long ownRevision, Position position) {
        if (position.clusterId() != known.clusterId()) {
            throw new StandbyException(
                    StandbyException.Kind.OTHER_CLUSTER,
                    "the source is now cluster %x, but the standby holds the data of cluster %x"
                            .formatted(position.clusterId(), known.clusterId()));
        }
        long reached = Math.max(known.revision(), ownRevision);
        if (position.revision() < reached) {
            throw StandbyException.diverged(
                    "the source's revision has gone back from %d to %d"
                            .formatted(reached, position.revision()));
        }
    }

    private static boolean isSameLog(SourceMark known, Position position, LogEnd after) {
        return after.term() >= known.term()
                && after.index() - position.revision() >= known.logSurplus();
    }

    private static void requireSameLog(SourceMark known, Position position, LogEnd after) {
        if (!isSameLog(known, position, after)) {
            throw StandbyException.diverged(
                    "the source's Raft log has begun again: it is at index %d of term %d, with revision %d"
                            .formatted(after.index(), after.term(), position.revision()));
        }
    }

    private void record(Position position, LogEnd before, long startMillis) {
        mark =
                new SourceMark(
                        position.clusterId(),
                        Math.max(mark.revision(), position.revision()),
                        Math.max(mark.term(), before.term()),
                        Math.max(mark.logSurplus(), before.index() - position.revision()),
                        mark.syncedMillis());
        if (unreached.size() < UNREACHED_MAX) {
            unreached.add(new Sample(position.revision(), startMillis));
        }
    }

    /** The source's highest revision so far. */
    long sourceRevision() {
        return mark.revision();
    }

    /** Counts the samples that the store has reached. Call it once their history is proven. */
    void onApplied() {
        while (!unreached.isEmpty() && unreached.element().revision <= link.store().revision()) {
            mark = mark.withSyncedMillis(unreached.remove().startMillis);
        }
    }

    SourceMark mark() {
        return mark;
    }
}

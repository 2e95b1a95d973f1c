package io.jangada.standby.follow;

import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyCommand;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Takes a standby through the forks of its source, as long as none drops a revision that it has.
 */
final class HistoryAdoption {
    private HistoryAdoption() {}

    /** Fails unless a store with {@code theirs} continues one with {@code own} at that revision. */
    static void requireContinuation(Histories own, long revision, Histories theirs) {
        if (!own.beyond(theirs).isEmpty()) {
            throw StandbyException.diverged(
                    "the source does not continue the standby's history "
                            + own.all().getLast().name());
        }
        for (History fork : theirs.beyond(own)) {
            if (fork.cause() != History.Cause.FOUNDED && fork.forkRevision() < revision) {
                throw StandbyException.diverged(
                        "the source was %s at revision %d, and the standby is at %d"
                                .formatted(fork.cause().text(), fork.forkRevision(), revision));
            }
        }
    }

    /** Returns the source's next history, if the store has reached its beginning. */
    static @Nullable History findDue(SessionLink link, Histories theirs) {
        List<History> missing = theirs.beyond(link.store().histories());
        return !missing.isEmpty()
                        && missing.getFirst().forkRevision() <= link.store().revision()
                        && link.state().hasCopy()
                ? missing.getFirst()
                : null;
    }

    /** Yields whether there was a history to begin. No stream of revisions may run meanwhile. */
    static CompletableFuture<Boolean> adoptDue(SessionLink link, Histories theirs) {
        History due = findDue(link, theirs);
        return due == null
                ? CompletableFuture.completedFuture(false)
                : link.propose(new StandbyCommand.AdoptHistory(due))
                        .thenCompose(_ -> adoptDue(link, theirs))
                        .thenApply(_ -> true);
    }
}

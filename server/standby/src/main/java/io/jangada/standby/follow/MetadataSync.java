package io.jangada.standby.follow;

import io.jangada.kv.KeyValue;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyCommand.LeaseTtl;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Polls what a watch does not carry: compactions, leases without keys, users and roles. */
final class MetadataSync {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final SessionLink link;

    private final LeaseSync leases;
    private final AuthSync auth;
    private final SerialRounds rounds = new SerialRounds();

    MetadataSync(SessionLink link) {
        this.link = link;
        this.leases = new LeaseSync(link);
        this.auth = new AuthSync(link, this::syncCompaction);
    }

    /** Notes an event of the next command. */
    void onEvent(KeyValue event) {
        if (event.lease() != 0) {
            leases.onPut(event.lease());
        }
    }

    /** Completes when the events so far may be written, with the leases that their command sets. */
    CompletableFuture<List<LeaseTtl>> prepareWrite(long lastRevision) {
        return auth.protect(lastRevision).thenCompose(_ -> leases.takeMissing());
    }

    /** Polls until that fails. */
    CompletableFuture<Void> run() {
        return Scope.repeat(() ->
                exclusively(() -> sync(false))
                        .thenCompose(_ -> link.scope.sleep(INTERVAL))
                        .thenApply(_ -> true));
    }

    /** Runs {@code round} between two others. */
    <T> CompletableFuture<T> exclusively(Supplier<CompletableFuture<T>> round) {
        return rounds.run(round);
    }

    /**
     * Users with wider access follow only once the store has reached the source's revision.
     *
     * @param exactly whether to read even what has probably not changed
     */
    CompletableFuture<Void> sync(boolean exactly) {
        return leases.sync(exactly)
                .thenCompose(_ -> auth.sync(exactly))
                .thenCompose(_ -> syncCompaction());
    }

    /** Replicates the users that the source has now, or fails when the session ends. */
    CompletableFuture<Void> syncUsers(boolean exactly) {
        return auth.syncAll(exactly).acceptEither(link.closed, _ -> {});
    }

    private CompletableFuture<Void> syncCompaction() {
        return CompactionProbe.compactRevision(link, link.store().compactRevision())
                .thenCompose(compacted -> {
                    long kept = link.store().histories().ceiling(compacted);
                    long revision = Math.min(kept, link.store().revision());
                    return revision > link.store().compactRevision()
                            ? link.propose(new StandbyCommand.CompactTo(revision))
                            : Scope.done();
                });
    }
}

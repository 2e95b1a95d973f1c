package io.jangada.standby.follow;

import io.jangada.kv.Lease;
import io.jangada.kv.internal.command.RevisionImporter;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceConnection.AuthVersion;
import io.jangada.standby.state.AuthStamp;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyCommand.LeaseTtl;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Polls what a watch does not carry: compactions, leases without keys, users and roles. */
final class MetadataSync {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** How often users are read from a source that cannot tell whether a password has changed. */
    private static final Duration INEXACT_AUTH_INTERVAL = Duration.ofHours(1);

    private static final int LEASE_BYTES = 20;

    /** The source's leases and users, as far as it can tell cheaply. */
    record Fingerprint(List<Long> leases, AuthVersion auth) {}

    private final SessionLink link;

    /** The last round that was requested. An older one must not overwrite a newer one's result. */
    private CompletableFuture<?> lastRound = Scope.done();

    MetadataSync(SessionLink link) {
        this.link = link;
    }

    WritePreconditions newPreconditions() {
        return new WritePreconditions(link);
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
        CompletableFuture<T> next = lastRound.handle((_, _) -> true).thenCompose(_ -> round.get());
        lastRound = next;
        return next;
    }

    /**
     * @param exactly whether to read even what has probably not changed
     */
    CompletableFuture<Fingerprint> sync(boolean exactly) {
        // A lease that arrives with its keys from now on may be too new for the source's list.
        List<Lease> held = link.store().leases();
        return fingerprint()
                .thenCompose(now ->
                        syncLeases(held, now.leases, exactly)
                                .thenCompose(_ -> syncAuth(now.auth, exactly))
                                .thenCompose(_ -> syncCompaction())
                                .thenApply(_ -> now));
    }

    CompletableFuture<Fingerprint> fingerprint() {
        boolean wasEnabled = link.context.machine().auth().enabled();
        return link.ask(SourceConnection::position)
                .thenCompose(_ -> link.ask(SourceConnection::leases))
                .thenCompose(leases ->
                        link.ask(source -> source.authVersion(wasEnabled))
                                .thenApply(auth -> new Fingerprint(leases, auth)));
    }

    private CompletableFuture<Void> syncLeases(
            List<Lease> held, List<Long> listed, boolean exactly) {
        List<Long> doubtful =
                listed.stream()
                        .filter(id -> exactly || isDoubtful(link.store().lease(id)))
                        .toList();
        return LeaseLookup.ttlsOf(link, doubtful)
                .thenCompose(found -> {
                    List<LeaseTtl> changes = new ArrayList<>(found);
                    changes.removeIf(this::isHeld);
                    held.stream()
                            .filter(lease -> Collections.binarySearch(listed, lease.id()) < 0)
                            .forEach(lease -> changes.add(new LeaseTtl(lease.id(), 0)));
                    return propose(changes);
                });
    }

    private static boolean isDoubtful(@Nullable Lease lease) {
        return lease == null || lease.ttl() == RevisionImporter.ENDED_LEASE_TTL;
    }

    private boolean isHeld(LeaseTtl found) {
        Lease lease = link.store().lease(found.id());
        return found.ttl() == (lease == null ? 0 : lease.ttl());
    }

    private CompletableFuture<Void> propose(List<LeaseTtl> changes) {
        CompletableFuture<Void> proposed = Scope.done();
        int perCommand = Math.max(1, link.context.pieceBytes() / LEASE_BYTES);
        for (int from = 0; from < changes.size(); from += perCommand) {
            List<LeaseTtl> part =
                    changes.subList(from, Math.min(changes.size(), from + perCommand));
            proposed = proposed.thenCompose(_ -> link.propose(new StandbyCommand.SetLeases(part)));
        }
        return proposed;
    }

    private CompletableFuture<Void> syncAuth(AuthVersion version, boolean exactly) {
        AuthStamp held = link.state().auth();
        long nowMillis = link.context.wallClock().millis();
        boolean isDue =
                exactly
                        || Math.abs(nowMillis - held.readMillis())
                                >= INEXACT_AUTH_INTERVAL.toMillis();
        if (version.text().equals(held.version()) && (version.isExact() || !isDue)) {
            return Scope.done();
        }
        AuthStamp stamp = new AuthStamp(version.text(), nowMillis);
        return link.ask(SourceConnection::readAuth)
                .thenCompose(state -> link.propose(new StandbyCommand.SetAuth(stamp, state)));
    }

    private CompletableFuture<Void> syncCompaction() {
        return CompactionProbe.compactRevision(link, link.store().compactRevision())
                .thenCompose(compacted -> {
                    long revision = Math.min(compacted, link.store().revision());
                    return revision > link.store().compactRevision()
                            ? link.propose(new StandbyCommand.CompactTo(revision))
                            : Scope.done();
                });
    }
}

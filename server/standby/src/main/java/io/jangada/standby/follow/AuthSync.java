package io.jangada.standby.follow;

import io.jangada.kv.auth.AuthStore;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceConnection.AuthVersion;
import io.jangada.standby.state.AuthStamp;
import io.jangada.standby.state.StandbyCommand.SetAuth;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Replicates the source's users and roles in order with its keys. A change that takes access away
 * precedes the keys that were written after it, and one that only adds access follows the deletes
 * and compactions before it.
 */
final class AuthSync {
    /** How often users are read from a source that cannot tell whether a password has changed. */
    private static final Duration INEXACT_INTERVAL = Duration.ofHours(1);

    private static final Duration CATCH_UP_POLL = Duration.ofMillis(100);
    private static final Duration DOWNLOAD_PAUSE_MAX = Duration.ofSeconds(5);
    private static final int PAUSE_PER_DOWNLOAD_TIME = 4;

    /** Users with wider access, which wait until the store has reached {@code revision}. */
    private record Deferred(SetAuth command, long revision) {}

    private final SessionLink link;
    private final Supplier<CompletableFuture<Void>> syncCompaction;

    /** Apart from the rounds of leases, which the keys must not wait for. */
    private final SerialRounds rounds = new SerialRounds();

    /** The source's revision before the last check of its users. */
    private long checkedRevision;

    private @Nullable Deferred deferred;
    private long nextDownloadNanos;

    /** A digest that two snapshots in a row have not matched, so that a third is of no use. */
    private String unmatchedDigest = "";

    AuthSync(SessionLink link, Supplier<CompletableFuture<Void>> syncCompaction) {
        this.link = link;
        this.syncCompaction = syncCompaction;
        this.nextDownloadNanos = link.context.clock().now();
    }

    /** Completes when the store may show the events up to {@code revision}, which have arrived. */
    CompletableFuture<Void> protect(long revision) {
        if (revision <= checkedRevision) {
            return Scope.done();
        }
        // A source without authentication shows its whole history to every client.
        CompletableFuture<Boolean> isRestricted =
                held().enabled()
                        ? CompletableFuture.completedFuture(true)
                        : link.ask(SourceConnection::isAuthEnabled);
        return isRestricted.thenCompose(
                mustCheck -> mustCheck ? rounds.run(() -> checkFor(revision)) : Scope.done());
    }

    private CompletableFuture<Void> checkFor(long revision) {
        return revision <= checkedRevision ? Scope.done() : check(false);
    }

    /**
     * Replicates the source's current users. Wider access follows later if the store is behind.
     *
     * @param exactly whether to read even passwords that have probably not changed
     */
    CompletableFuture<Void> sync(boolean exactly) {
        return rounds.run(() -> check(exactly).thenCompose(_ -> adoptIfReached()));
    }

    /** Like {@link #sync}, but also waits for wider access. */
    CompletableFuture<Void> syncAll(boolean exactly) {
        return sync(exactly).thenCompose(_ -> Scope.repeat(this::awaitDeferred));
    }

    private CompletableFuture<Boolean> awaitDeferred() {
        return rounds.run(() -> adoptIfReached().thenApply(_ -> deferred != null))
                .thenCompose(waits ->
                        link.scope
                                .sleep(waits ? CATCH_UP_POLL : Duration.ZERO)
                                .thenApply(_ -> waits));
    }

    private CompletableFuture<AuthVersion> version() {
        return link.ask(source -> source.authVersion(latest().state().enabled()));
    }

    private CompletableFuture<Void> check(boolean exactly) {
        return link.ask(SourceConnection::position)
                .thenCompose(position ->
                        version()
                                .thenCompose(version ->
                                        downloadIfChanged(version, exactly)
                                                .thenRun(() ->
                                                        checkedRevision = position.revision())));
    }

    private AuthStore.State held() {
        return link.context.machine().auth();
    }

    private SetAuth latest() {
        return deferred == null ? new SetAuth(link.state().auth(), held()) : deferred.command;
    }

    private boolean isCurrent(AuthVersion version, boolean exactly) {
        SetAuth latest = latest();
        if (!version.text().equals(latest.stamp().version())) {
            return false;
        }
        if (version.isExact()) {
            return true;
        }
        long ageMillis = Math.abs(link.context.wallClock().millis() - latest.stamp().readMillis());
        // A snapshot is newer than its stamp, and may show a change that the source has undone.
        return !exactly
                && ageMillis < INEXACT_INTERVAL.toMillis()
                && (version.equals(AuthVersion.digestOf(latest.state()))
                        || version.text().equals(unmatchedDigest));
    }

    private CompletableFuture<Void> downloadIfChanged(AuthVersion version, boolean exactly) {
        boolean hasNoPasswords = latest().state().users().isEmpty();
        if (isCurrent(version, exactly && !hasNoPasswords)) {
            return Scope.done();
        }
        AuthStamp stamp = new AuthStamp(version.text(), link.context.wallClock().millis());
        long pauseNanos = Math.max(0, nextDownloadNanos - link.context.clock().now());
        return link.scope
                .sleep(Duration.ofNanos(pauseNanos))
                .thenCompose(_ -> download())
                .thenCompose(state -> adoptOrDefer(new SetAuth(stamp, state)));
    }

    private CompletableFuture<AuthStore.State> download() {
        long startNanos = link.context.clock().now();
        return link.ask(SourceConnection::readAuth)
                .thenApply(state -> {
                    long nowNanos = link.context.clock().now();
                    long pauseNanos = PAUSE_PER_DOWNLOAD_TIME * (nowNanos - startNanos);
                    nextDownloadNanos =
                            nowNanos + Math.min(pauseNanos, DOWNLOAD_PAUSE_MAX.toNanos());
                    return state;
                });
    }

    private CompletableFuture<Void> adoptOrDefer(SetAuth next) {
        SetAuth before = latest();
        boolean isRepeated =
                before.stamp().version().equals(next.stamp().version())
                        && AuthVersion.digestOf(before.state())
                                .equals(AuthVersion.digestOf(next.state()));
        unmatchedDigest = isRepeated ? next.stamp().version() : "";
        deferred = null;
        if (!onlyAddsAccess(held(), next.state())) {
            return link.propose(next);
        }
        return link.ask(SourceConnection::position)
                .thenAccept(position -> {
                    Deferred waiting = new Deferred(next, position.revision());
                    deferred = waiting;
                    link.supervise(Scope.repeat(() -> pollCatchUp(waiting)));
                });
    }

    private CompletableFuture<Boolean> pollCatchUp(Deferred waiting) {
        return link.scope
                .sleep(CATCH_UP_POLL)
                .thenCompose(_ -> rounds.run(this::adoptIfReached))
                .thenApply(_ -> waiting.equals(deferred));
    }

    private CompletableFuture<Void> adoptIfReached() {
        Deferred waiting = deferred;
        if (waiting == null || link.store().revision() < waiting.revision) {
            return Scope.done();
        }
        return syncCompaction
                .get()
                .thenCompose(_ -> link.propose(waiting.command))
                .thenRun(() -> deferred = null);
    }

    private static boolean onlyAddsAccess(AuthStore.State old, AuthStore.State next) {
        if (!old.enabled() || !next.enabled()) {
            return old.enabled();
        }
        for (var user : old.users().entrySet()) {
            AuthStore.User now = next.users().get(user.getKey());
            if (now == null
                    || !now.hash().equals(user.getValue().hash())
                    || !now.roles().containsAll(user.getValue().roles())) {
                return false;
            }
        }
        return old.permissions().entrySet().stream()
                .allMatch(role ->
                        next.permissions()
                                .getOrDefault(role.getKey(), List.of())
                                .containsAll(role.getValue()));
    }
}

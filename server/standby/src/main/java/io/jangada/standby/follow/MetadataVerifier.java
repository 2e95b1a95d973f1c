package io.jangada.standby.follow;

import io.jangada.kv.Key;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceConnection.AuthVersion;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.AuthStamp;
import io.jangada.standby.state.KeyText;
import io.jangada.standby.state.StandbyCommand.LeaseTtl;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Compares leases, users and roles, which have no revision to compare them at. A difference counts
 * only if it outlasts the standby's polls, and the source has not changed the item meanwhile.
 */
final class MetadataVerifier {
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);

    private final SessionLink link;

    /** The source's TTLs of the leases that have differed so far; 0 for one that it lacks. */
    private final SortedMap<Long, Long> leaseSuspects = new TreeMap<>();

    /** What has differed so far of the users and roles, by the names of {@link #itemsOf}. */
    private final SortedSet<String> authSuspects = new TreeSet<>();

    private Map<String, Object> sourceItems = Map.of();
    private AuthVersion version = new AuthVersion("", false);
    private boolean wasEnabled;
    private boolean hasAuthChanged;
    private @Nullable AuthStamp stamp;
    private long leases;
    private long users;
    private long roles;

    MetadataVerifier(SessionLink link) {
        this.link = link;
    }

    /** Yields the first difference, or an empty text. */
    CompletableFuture<String> run() {
        long startNanos = link.context.clock().now();
        return readAuth()
                .thenCompose(_ -> readLeases())
                .thenCompose(_ -> link.ask(SourceConnection::position))
                .thenCompose(position -> {
                    // The standby's polls take about as long as these reads.
                    long nowNanos = link.context.clock().now();
                    long deadlineNanos =
                            nowNanos + PATIENCE.toNanos() + 2 * (nowNanos - startNanos);
                    return Scope.repeat(() -> recheck(position.revision(), deadlineNanos));
                })
                .thenApply(_ -> firstDifference());
    }

    Verification result(long revision, long keys, String difference) {
        return new Verification(revision, keys, difference, leases, users, roles);
    }

    private AuthStore.State ownAuth() {
        return link.context.machine().auth();
    }

    private CompletableFuture<Void> readAuth() {
        stamp = link.state().auth();
        return link.ask(source -> source.authVersion(/* wasEnabled= */ false))
                .thenCompose(now -> {
                    version = now;
                    // Lists that agree spare the source a snapshot.
                    return now.equals(AuthVersion.digestOf(ownAuth()))
                            ? CompletableFuture.completedFuture(ownAuth())
                            : link.ask(SourceConnection::readAuth);
                })
                .thenAccept(theirs -> {
                    wasEnabled = theirs.enabled();
                    users = theirs.users().size();
                    roles = theirs.permissions().size();
                    sourceItems = itemsOf(theirs);
                    authSuspects.addAll(sourceItems.keySet());
                    authSuspects.addAll(itemsOf(ownAuth()).keySet());
                });
    }

    /** Passwords are left out if the standby learns of a new one only every hour. */
    private Map<String, Object> itemsOf(AuthStore.State auth) {
        Map<String, Object> items = new TreeMap<>();
        items.put("authentication", auth.enabled());
        auth.users()
                .forEach((name, user) ->
                        items.put("user " + quote(name), version.isExact() ? user : user.roles()));
        auth.permissions()
                .forEach((name, granted) -> items.put("role " + quote(name), Set.copyOf(granted)));
        return items;
    }

    private static String quote(String name) {
        return KeyText.quote(Key.of(name));
    }

    private CompletableFuture<Void> readLeases() {
        link.store().leases().forEach(lease -> leaseSuspects.put(lease.id(), 0L));
        return link.ask(SourceConnection::position)
                .thenCompose(_ -> link.ask(SourceConnection::leases))
                .thenCompose(listed -> LeaseSync.ttlsOf(link, listed))
                .thenAccept(found -> {
                    found.forEach(lease -> leaseSuspects.put(lease.id(), lease.ttl()));
                    leases = found.stream().filter(lease -> lease.ttl() > 0).count();
                });
    }

    private long ownTtl(long id) {
        Lease lease = link.store().lease(id);
        return lease == null ? 0 : lease.ttl();
    }

    /** Yields whether to wait longer for the standby. */
    private CompletableFuture<Boolean> recheck(long revision, long deadlineNanos) {
        Map<String, Object> own = itemsOf(ownAuth());
        authSuspects.removeIf(name -> Objects.equals(own.get(name), sourceItems.get(name)));
        leaseSuspects.entrySet().removeIf(lease -> ownTtl(lease.getKey()) == lease.getValue());
        if (authSuspects.isEmpty() && leaseSuspects.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        if (link.context.clock().now() - deadlineNanos < 0) {
            return link.scope
                    .sleep(RECHECK_INTERVAL)
                    .thenCompose(_ -> excuseChangedLeases())
                    .thenCompose(_ -> excuseChangedAuth())
                    .thenApply(_ -> true);
        }
        if (link.store().revision() < revision) {
            throw StandbyException.refused(
                    "the keys are equal, but the standby is at revision %d and the source at %d; verify the leases and users when it has caught up"
                            .formatted(link.store().revision(), revision));
        }
        return CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<Void> excuseChangedLeases() {
        return LeaseSync.ttlsOf(link, leaseSuspects.keySet())
                .thenAccept(found -> {
                    for (LeaseTtl lease : found) {
                        if (!Objects.equals(leaseSuspects.get(lease.id()), lease.ttl())) {
                            leaseSuspects.remove(lease.id());
                        }
                    }
                });
    }

    /** If both sides have moved on, the standby has skipped the users that were read here. */
    private CompletableFuture<Void> excuseChangedAuth() {
        if (authSuspects.isEmpty()) {
            return Scope.done();
        }
        return link.ask(source -> source.authVersion(wasEnabled))
                .thenAccept(now -> {
                    hasAuthChanged |= !now.equals(version);
                    if (hasAuthChanged && !link.state().auth().equals(stamp)) {
                        authSuspects.clear();
                    }
                });
    }

    private String firstDifference() {
        if (!leaseSuspects.isEmpty()) {
            var first = leaseSuspects.firstEntry();
            return describe(new LeaseTtl(first.getKey(), first.getValue()));
        }
        if (authSuspects.isEmpty()) {
            return "";
        }
        String name = authSuspects.getFirst();
        return describe(name, itemsOf(ownAuth()).get(name), sourceItems.get(name));
    }

    private String describe(LeaseTtl theirs) {
        long own = ownTtl(theirs.id());
        return own == 0 || theirs.ttl() == 0
                ? "lease %x is only in the %s"
                        .formatted(theirs.id(), own == 0 ? "source" : "standby")
                : "lease %x has a TTL of %d s in the standby, and %d s in the source"
                        .formatted(theirs.id(), own, theirs.ttl());
    }

    private static String describe(String name, @Nullable Object own, @Nullable Object theirs) {
        return switch (theirs) {
            case null -> name + " is only in the standby";
            case Boolean isOn -> name + " is on only in the " + (isOn ? "source" : "standby");
            case Object _ when own == null -> name + " is only in the source";
            default -> name + " differs between the standby and the source";
        };
    }
}

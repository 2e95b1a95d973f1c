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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

    /** The leases that have differed so far, as the source has them. */
    private final SortedSet<LeaseTtl> leaseSuspects =
            new TreeSet<>(Comparator.comparingLong(LeaseTtl::id));

    /** What has differed so far of the users and roles, by the names of {@link #itemsOf}. */
    private final SortedSet<String> authSuspects = new TreeSet<>();

    private AuthStore.State sourceAuth = AuthStore.State.INITIAL;
    private AuthVersion version = new AuthVersion("", false);
    private boolean hasAuthChanged;
    private @Nullable AuthStamp stamp;
    private long leases;

    MetadataVerifier(SessionLink link) {
        this.link = link;
    }

    /** Completes the verification of that many equal keys. */
    CompletableFuture<Verification> run(long revision, long keys) {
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
                .thenApply(_ -> {
                    int users = sourceAuth.users().size();
                    int roles = sourceAuth.permissions().size();
                    return new Verification(
                            revision, keys, firstDifference(), leases, users, roles);
                });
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
                    sourceAuth = theirs;
                    authSuspects.addAll(itemsOf(theirs).keySet());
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
        List<Lease> held = link.store().leases();
        return link.ask(SourceConnection::position)
                .thenCompose(_ -> link.ask(SourceConnection::leases))
                .thenCompose(listed -> LeaseSync.ttlsOf(link, listed))
                .thenAccept(found -> {
                    leaseSuspects.addAll(found);
                    held.forEach(lease -> leaseSuspects.add(new LeaseTtl(lease.id(), 0)));
                    leases = found.stream().filter(lease -> lease.ttl() > 0).count();
                });
    }

    /** Yields whether to wait longer for the standby. */
    private CompletableFuture<Boolean> recheck(long revision, long deadlineNanos) {
        Map<String, Object> own = itemsOf(ownAuth());
        Map<String, Object> theirs = itemsOf(sourceAuth);
        authSuspects.removeIf(name -> Objects.equals(own.get(name), theirs.get(name)));
        leaseSuspects.removeIf(lease -> link.heldTtl(lease.id()) == lease.ttl());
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
        return LeaseSync.ttlsOf(link, leaseSuspects.stream().map(LeaseTtl::id).toList())
                .thenAccept(found -> leaseSuspects.retainAll(Set.copyOf(found)));
    }

    /** If both sides have moved on, the standby has skipped the users that were read here. */
    private CompletableFuture<Void> excuseChangedAuth() {
        if (authSuspects.isEmpty()) {
            return Scope.done();
        }
        return link.ask(source -> source.authVersion(sourceAuth.enabled()))
                .thenAccept(now -> {
                    hasAuthChanged |= !now.equals(version);
                    if (hasAuthChanged && !link.state().auth().equals(stamp)) {
                        authSuspects.clear();
                    }
                });
    }

    private String firstDifference() {
        if (!leaseSuspects.isEmpty()) {
            return describe(leaseSuspects.getFirst());
        }
        if (authSuspects.isEmpty()) {
            return "";
        }
        String name = authSuspects.getFirst();
        return describe(name, itemsOf(ownAuth()).get(name), itemsOf(sourceAuth).get(name));
    }

    private String describe(LeaseTtl theirs) {
        long own = link.heldTtl(theirs.id());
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

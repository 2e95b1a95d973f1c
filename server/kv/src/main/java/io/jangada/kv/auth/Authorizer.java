package io.jangada.kv.auth;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Disarm;
import io.jangada.kv.Fork;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Txn;
import io.jangada.kv.auth.AuthStore.PermittedRanges;
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Authorizes requests against the current users and roles. Each check returns null if the request
 * is permitted, and otherwise the reason. Using a lease counts as writing every key attached to it.
 * For a caller other than root, such a check looks up one key of the lease for each permitted
 * range, and may then wait for the disk. Thread-safe.
 */
public final class Authorizer {
    private final Supplier<AuthStore> authStore;

    /**
     * Creates a guard; {@code authStore} supplies the current auth store, which a snapshot restore
     * replaces.
     */
    public Authorizer(Supplier<AuthStore> authStore) {
        this.authStore = authStore;
    }

    /** Checks a command against the state in which it is about to be applied. */
    public @Nullable Refusal check(Caller caller, Command command, Store store) {
        if (!authStore.get().isEnabled()) {
            return null;
        }
        return switch (command) {
            case Put _, DeleteRange _, Txn _ -> checkOperation(caller, (Operation) command, store);
            case LeaseRevoke revoke when revoke.keeper() == 0 ->
                    checkLeaseWrite(caller, revoke.id(), store);
            case LeaseGrant _ -> authStore.get().checkCaller(caller);
            case Compact _, Disarm _ -> authStore.get().checkRoot(caller);

            // Only members propose these.
            case LeaseRevoke _, Fork _, LeaseKeeper _, LeaseCheckpoint _ -> null;
        };
    }

    /** Checks an administrative operation. */
    public @Nullable Refusal checkRoot(Caller caller) {
        return authStore.get().checkRoot(caller);
    }

    /** Checks a read, or one operation of a transaction. */
    public @Nullable Refusal checkOperation(Caller caller, Operation operation, Store store) {
        return authStore
                .get()
                .check(caller, allowed -> permits(allowed, operation, store, new TreeSet<>()));
    }

    /** A transaction can name one lease in thousands of puts; each lease is checked once. */
    private static boolean permits(
            PermittedRanges allowed, Operation operation, Store store, Set<Long> checkedLeases) {
        return switch (operation) {
            case Range range -> allowed.toRead().covers(range.keyRange());
            case Put put ->
                    permitsWrite(allowed, KeyRange.of(put.key()), put.prevKv())
                            && (put.lease() == 0
                                    || !checkedLeases.add(put.lease())
                                    || hasKeysOf(put.lease(), allowed.toWrite(), store));
            case DeleteRange delete -> permitsWrite(allowed, delete.keyRange(), delete.prevKv());
            case Txn txn ->
                    txn.compares().stream()
                                    .map(Compare::keyRange)
                                    .allMatch(allowed.toRead()::covers)
                            && Stream.concat(txn.success().stream(), txn.failure().stream())
                                    .allMatch(each -> permits(allowed, each, store, checkedLeases));
        };
    }

    private static boolean permitsWrite(PermittedRanges allowed, KeyRange keys, boolean reads) {
        return allowed.toWrite().covers(keys) && (!reads || allowed.toRead().covers(keys));
    }

    private static boolean hasKeysOf(long lease, KeyRangeSet allowed, Store store) {
        return allowed.coversAll(from -> store.nextLeasedKey(lease, from));
    }

    /**
     * Checks a lease renewal or revocation, which needs write permission on all the lease's keys.
     */
    public @Nullable Refusal checkLeaseWrite(Caller caller, long lease, Store store) {
        return checkLeases(caller, allowed -> hasKeysOf(lease, allowed.toWrite(), store));
    }

    /**
     * Checks read permission on all keys attached to these leases. With no leases, it only checks
     * the caller.
     */
    public @Nullable Refusal checkLeaseRead(Caller caller, Collection<Long> leases, Store store) {
        return checkLeases(
                caller,
                allowed -> leases.stream().allMatch(id -> hasKeysOf(id, allowed.toRead(), store)));
    }

    private @Nullable Refusal checkLeases(Caller caller, Predicate<PermittedRanges> permits) {
        Refusal refusal = authStore.get().checkCaller(caller);
        return refusal != null ? refusal : authStore.get().check(caller, permits);
    }

    /** Returns the parts of {@code keyRange} that the caller may read, sorted and disjoint. */
    public List<KeyRange> readableParts(Caller caller, KeyRange keyRange) {
        return authStore.get().readableParts(caller, keyRange);
    }

    /** Whether authentication is enabled. */
    public boolean isEnabled() {
        return authStore.get().isEnabled();
    }

    /** Checks the creation of a watch on {@code keyRange}. */
    public @Nullable Refusal checkWatch(Caller caller, KeyRange keyRange) {
        return authStore.get().check(caller, allowed -> allowed.toRead().covers(keyRange));
    }

    /**
     * A number that changes whenever {@link #checkExistingWatch} may refuse what it has permitted.
     * It may differ between members.
     */
    public long readRestrictedRevision() {
        return authStore.get().readRestrictedRevision();
    }

    /**
     * Checks an existing watch again. Unlike {@link #checkWatch}, it ignores how long ago the user
     * was authenticated. An empty {@code user} is anonymous.
     */
    public @Nullable Refusal checkExistingWatch(String user, KeyRange keyRange) {
        return checkWatch(Caller.unexpiring(user), keyRange);
    }
}

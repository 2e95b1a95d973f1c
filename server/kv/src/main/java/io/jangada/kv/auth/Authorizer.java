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
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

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
            case Put put -> checkOperation(caller, put, store);
            case DeleteRange delete -> checkOperation(caller, delete, store);
            case Txn txn -> checkOperation(caller, txn, store);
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
        return isEnabled() ? checkOperation(caller, operation, store, new TreeSet<>()) : null;
    }

    /** A transaction can name one lease in thousands of puts; each lease is checked once. */
    private @Nullable Refusal checkOperation(
            Caller caller, Operation operation, Store store, Set<Long> checkedLeases) {
        return switch (operation) {
            case Range range -> authStore.get().checkRead(caller, range.keyRange());
            case Put put -> {
                Refusal refusal = authStore.get().checkWrite(caller, KeyRange.of(put.key()));
                if (refusal == null && put.prevKv()) {
                    refusal = authStore.get().checkRead(caller, KeyRange.of(put.key()));
                }
                yield refusal != null || put.lease() == 0 || !checkedLeases.add(put.lease())
                        ? refusal
                        : checkLeaseWrite(caller, put.lease(), store);
            }
            case DeleteRange delete -> {
                Refusal refusal = authStore.get().checkWrite(caller, delete.keyRange());
                yield refusal != null || !delete.prevKv()
                        ? refusal
                        : authStore.get().checkRead(caller, delete.keyRange());
            }
            case Txn txn -> {
                for (Compare compare : txn.compares()) {
                    Refusal refusal = authStore.get().checkRead(caller, compare.keyRange());
                    if (refusal != null) {
                        yield refusal;
                    }
                }
                Refusal refusal = check(caller, txn.success(), store, checkedLeases);
                yield refusal != null
                        ? refusal
                        : check(caller, txn.failure(), store, checkedLeases);
            }
        };
    }

    private @Nullable Refusal check(
            Caller caller, List<Operation> operations, Store store, Set<Long> checkedLeases) {
        for (Operation each : operations) {
            Refusal refusal = checkOperation(caller, each, store, checkedLeases);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /**
     * Checks a lease renewal or revocation, which needs write permission on all the lease's keys.
     */
    public @Nullable Refusal checkLeaseWrite(Caller caller, long lease, Store store) {
        return authStore.get().checkWriteAll(caller, from -> store.nextLeasedKey(lease, from));
    }

    /**
     * Checks read permission on all keys attached to these leases. With no leases, it only checks
     * the caller.
     */
    public @Nullable Refusal checkLeaseRead(Caller caller, Collection<Long> leases, Store store) {
        AuthStore auth = authStore.get();
        Refusal refusal = auth.checkCaller(caller);
        for (long lease : leases) {
            if (refusal == null) {
                refusal = auth.checkReadAll(caller, from -> store.nextLeasedKey(lease, from));
            }
        }
        return refusal;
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
        return authStore.get().checkRead(caller, keyRange);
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

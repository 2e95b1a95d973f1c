package io.jangada.simtools.model;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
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
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Permission;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The model of the database after some prefix of the log: the store behind its permission checks.
 * An instance never changes. Commands are applied to the newest instance only, because all share
 * one history.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class DatabaseModel {
    /**
     * The outcome of one command.
     *
     * @param next the database after the command
     * @param result what the client must receive
     */
    public record Step(DatabaseModel next, Result result) {}

    private final StoreModel store;
    private final AuthModel auth;

    /** An empty database with authentication disabled. */
    public DatabaseModel() {
        this(new StoreModel(), new AuthModel());
    }

    private DatabaseModel(StoreModel store, AuthModel auth) {
        this.store = store;
        this.auth = auth;
    }

    public StoreModel store() {
        return store;
    }

    public AuthModel auth() {
        return auth;
    }

    public Step apply(Caller caller, Command command) {
        Refusal denied = authorize(caller, command);
        if (denied != null) {
            return new Step(this, denied);
        }
        StoreModel next = new StoreModel(store);
        return new Step(new DatabaseModel(next, auth), next.apply(command));
    }

    public Step apply(Caller caller, AuthCommand command) {
        AuthModel next = new AuthModel(auth);
        Refusal denied = auth.checkRoot(caller);
        Refusal refusal = denied == null ? next.apply(command) : denied;
        return refusal == null
                ? new Step(new DatabaseModel(store, next), new Result.Done(store.revision()))
                : new Step(this, refusal);
    }

    /** The result of a range or a read-only transaction. */
    public Result read(Caller caller, Operation operation) {
        Refusal denied = check(caller, needs(operation));
        return denied == null ? store.read(operation) : denied;
    }

    /** Why {@code caller} may not watch {@code keyRange}, or null if it may. */
    public @Nullable Refusal authorizeWatch(Caller caller, KeyRange keyRange) {
        return auth.check(caller, Permission.Type.READ, keyRange);
    }

    /** Why {@code caller} may not list the keys of {@code lease}, or null if it may. */
    public @Nullable Refusal authorizeLeaseRead(Caller caller, long lease) {
        return authorizeLease(caller, lease, Permission.Type.READ);
    }

    private @Nullable Refusal authorize(Caller caller, Command command) {
        return switch (command) {
            case Operation operation -> check(caller, needs(operation));
            case LeaseGrant ignored -> auth.checkAuthenticated(caller);
            case LeaseRevoke(long id, long keeper, long _) when keeper == 0 ->
                    authorizeLease(caller, id, Permission.Type.WRITE);
            case Compact ignored -> auth.checkRoot(caller);
            case Disarm ignored -> auth.checkRoot(caller);
            case Fork ignored -> null;
            // Only a leader proposes these, and it has no user.
            case LeaseRevoke ignored -> null;
            case LeaseKeeper ignored -> null;
            case LeaseCheckpoint ignored -> null;
        };
    }

    private @Nullable Refusal authorizeLease(Caller caller, long lease, Permission.Type type) {
        Refusal unauthenticated = auth.checkAuthenticated(caller);
        return unauthenticated == null ? check(caller, onLeasedKeys(lease, type)) : unauthenticated;
    }

    private List<Permission> onLeasedKeys(long lease, Permission.Type type) {
        return store.leased(lease).stream()
                .map(key -> new Permission(KeyRange.of(key), type))
                .toList();
    }

    /** Every permission that an operation needs, in both branches of a transaction. */
    private List<Permission> needs(Operation operation) {
        List<Permission> needs = new ArrayList<>();
        switch (operation) {
            case Range range -> needs.add(new Permission(range.keyRange(), Permission.Type.READ));
            case Put put -> {
                needs.addAll(toWrite(KeyRange.of(put.key()), put.prevKv()));
                if (put.lease() != 0) {
                    needs.addAll(onLeasedKeys(put.lease(), Permission.Type.WRITE));
                }
            }
            case DeleteRange(KeyRange keyRange, boolean prevKv) ->
                    needs.addAll(toWrite(keyRange, prevKv));
            case Txn(var compares, var success, var failure) -> {
                compares.forEach(
                        each -> needs.add(new Permission(each.keyRange(), Permission.Type.READ)));
                success.forEach(each -> needs.addAll(needs(each)));
                failure.forEach(each -> needs.addAll(needs(each)));
            }
        }
        return needs;
    }

    private static List<Permission> toWrite(KeyRange keyRange, boolean prevKv) {
        Permission write = new Permission(keyRange, Permission.Type.WRITE);
        return prevKv
                ? List.of(write, new Permission(keyRange, Permission.Type.READ))
                : List.of(write);
    }

    private @Nullable Refusal check(Caller caller, List<Permission> needs) {
        for (Permission need : needs) {
            Refusal refusal = auth.check(caller, need.type(), need.keyRange());
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }
}

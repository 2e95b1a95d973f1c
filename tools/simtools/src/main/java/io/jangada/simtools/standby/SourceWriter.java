package io.jangada.simtools.standby;

import com.google.protobuf.Empty;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Permission;
import io.jangada.kv.store.Store;
import io.jangada.sim.chance.Choice;
import io.jangada.standby.source.SourceRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Draws changes of keys, leases and users.
 *
 * @param log takes the requests, which need root's rights
 * @param prefix starts the name of each key, user and role
 */
record SourceWriter(
        Supplier<Store> store, Consumer<SourceRequest> log, Choice choice, String prefix) {
    /** It leaves the leases from this ID on to other clients. */
    static final long LEASE_IDS = Integer.MAX_VALUE;

    private static final String CLIENT = MigratingClient.USER.name();
    private static final int KEYS = 12;
    private static final int BULK_KEYS_MAX = 80;

    /** Writes a key that is never deleted, by which the standby can recognize this source. */
    void writePermanentKey() {
        apply(Put.of(Key.of(prefix + "permanent"), Value.of(prefix)));
        apply(new AuthCommand.AddUser(prefix + "admin", "hash"));
        apply(new AuthCommand.AddUser(AuthStore.ROOT, "hash"));
        apply(new AuthCommand.GrantRole(AuthStore.ROOT, AuthStore.ROOT));
        apply(new AuthCommand.AddUser(CLIENT, "hash"));
        apply(new AuthCommand.AddRole(CLIENT));
        apply(new AuthCommand.GrantRole(CLIENT, CLIENT));
        apply(grant(CLIENT, MigratingClient.KEYS));
    }

    void apply(Command command) {
        log.accept(new SourceRequest.Write(command));
    }

    void apply(AuthCommand command) {
        log.accept(new SourceRequest.ChangeUsers(command, Empty.getDefaultInstance()));
    }

    private long number() {
        return choice.between(1, LEASE_IDS);
    }

    void write() {
        switch (choice.below(24)) {
            case 0, 1 -> apply(transaction());
            case 2, 10 -> apply(overlappingTransaction(2));
            case 11 -> grantAgain();
            case 3 -> apply(new DeleteRange(KeyRange.of(key(choice.below(KEYS))), false));
            case 4 -> writeInBulk();
            case 5, 6 -> apply(new LeaseGrant(number(), choice.between(4, 600)));
            case 7, 8 -> apply(new LeaseRevoke(lease(), 0));
            case 9, 12, 13 -> apply(authChange());
            default -> apply(put(key(choice.below(KEYS))));
        }
    }

    /** Writes, and compacts now and then. */
    void change(double compactions) {
        write();
        if (choice.happens(compactions)) {
            compact();
        }
    }

    /** Compacts at the head in half of the calls. */
    private void compact() {
        long behind = choice.happens(0.5) ? 0 : choice.spread(1, 40);
        apply(new Compact(Math.max(1, store.get().revision() - behind)));
    }

    void changePassword() {
        apply(new AuthCommand.ChangePassword(prefix + "admin", "hash" + number()));
    }

    /** Puts and deletes that are not in the order of their keys. */
    Txn transaction() {
        List<Operation> operations = new ArrayList<>();
        int first = choice.below(KEYS);
        for (int left = 2 + choice.below(4); left > 0; left--) {
            Key key = key((first + 5 * left) % KEYS);
            operations.add(
                    choice.happens(0.4) ? new DeleteRange(KeyRange.of(key), false) : put(key));
        }
        return new Txn(List.of(), operations, List.of());
    }

    /** Nested transactions and open ranges may put and delete a key several times. */
    private Txn overlappingTransaction(int depth) {
        List<Operation> operations = new ArrayList<>();
        for (int left = 1 + choice.below(3); left > 0; left--) {
            Key key = key(choice.below(3));
            operations.add(
                    switch (choice.below(depth > 0 ? 6 : 4)) {
                        case 0 -> new DeleteRange(KeyRange.prefix(Key.of(prefix + "key/")), false);
                        case 1 -> new DeleteRange(KeyRange.of(key), false);
                        case 2, 3 -> put(key);
                        default -> overlappingTransaction(depth - 1);
                    });
        }
        return new Txn(List.of(), operations, List.of());
    }

    private void grantAgain() {
        long id = lease();
        if (id != 0) {
            apply(new LeaseRevoke(id, 0));
            apply(new LeaseGrant(id, choice.between(4, 600)));
        }
    }

    private void writeInBulk() {
        if (choice.happens(0.6)) {
            apply(new DeleteRange(KeyRange.prefix(Key.of(prefix + "bulk/")), false));
            return;
        }
        List<Operation> puts = new ArrayList<>();
        for (long left = choice.spread(2, BULK_KEYS_MAX); left > 0; left--) {
            puts.add(Put.of(Key.of(prefix + "bulk/" + left), Value.of("b")));
        }
        apply(new Txn(List.of(), puts, List.of()));
    }

    private Put put(Key key) {
        Value value = Value.of(number() + "v".repeat((int) choice.spread(1, 200)));
        return new Put(key, value, choice.happens(0.3) ? lease() : 0, false, false, false);
    }

    private Key key(int number) {
        return Key.of(prefix + "key/" + number);
    }

    private long lease() {
        List<Lease> leases =
                store.get().leases().stream().filter(each -> each.id() < LEASE_IDS).toList();
        return leases.isEmpty() ? 0 : leases.get(choice.below(leases.size())).id();
    }

    private static AuthCommand grant(String role, KeyRange keys) {
        return new AuthCommand.GrantPermission(
                role, new Permission(keys, Permission.Type.READWRITE));
    }

    private AuthCommand authChange() {
        String user = prefix + "user" + choice.below(2);
        String role = prefix + "role";
        return switch (choice.below(19)) {
            case 0, 1 -> new AuthCommand.AddUser(user, "hash" + number());
            case 2 -> new AuthCommand.DeleteUser(user);
            case 3 -> new AuthCommand.AddRole(role);
            case 4, 6 -> new AuthCommand.GrantRole(user, role);
            case 7 -> new AuthCommand.RevokeRole(user, role);
            case 8 -> new AuthCommand.RevokePermission(role, KeyRange.of(key(choice.below(3))));
            case 9, 10 -> new AuthCommand.Enable();
            case 11 -> new AuthCommand.Disable();
            case 5, 12 -> grant(role, KeyRange.of(key(choice.below(3))));
            case 14, 15 -> new AuthCommand.RevokePermission(CLIENT, MigratingClient.KEYS);
            case 16, 17, 18 -> grant(CLIENT, MigratingClient.KEYS);
            default -> new AuthCommand.ChangePassword(user, "hash" + number());
        };
    }
}

package io.jangada.simtools.standby;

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
import io.jangada.sim.chance.Choice;

import java.util.ArrayList;
import java.util.List;

/**
 * The clients of a source.
 *
 * @param prefix starts the name of each key, user and role
 */
record SourceWriter(SourceStore source, Choice choice, String prefix) {
    private static final int KEYS = 12;
    private static final int BULK_KEYS_MAX = 80;

    /** Writes a key that is never deleted, by which the standby can recognize this source. */
    void writePermanentKey() {
        source.apply(Put.of(Key.of(prefix + "permanent"), Value.of(prefix)));
        source.apply(new AuthCommand.AddUser(prefix + "admin", "hash"));
        source.apply(new AuthCommand.AddUser(AuthStore.ROOT, "hash"));
        source.apply(new AuthCommand.GrantRole(AuthStore.ROOT, AuthStore.ROOT));
    }

    void write() {
        switch (choice.below(24)) {
            case 0, 1 -> source.apply(transaction());
            case 2, 10 -> source.apply(overlappingTransaction(2));
            case 11 -> grantAgain();
            case 3 -> source.apply(new DeleteRange(KeyRange.of(key(choice.below(KEYS))), false));
            case 4 -> writeInBulk();
            case 5, 6 -> source.apply(new LeaseGrant(source.index, choice.between(4, 600)));
            case 7, 8 -> source.apply(new LeaseRevoke(lease(), 0));
            case 9, 12, 13 -> source.apply(authChange());
            default -> source.apply(put(key(choice.below(KEYS))));
        }
    }

    /** Compacts at the head in half of the calls. */
    void compact() {
        long behind = choice.happens(0.5) ? 0 : choice.spread(1, 40);
        source.apply(new Compact(Math.max(1, source.store.revision() - behind)));
    }

    void changePassword() {
        source.apply(new AuthCommand.ChangePassword(prefix + "admin", "hash" + source.index));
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
            source.apply(new LeaseRevoke(id, 0));
            source.apply(new LeaseGrant(id, choice.between(4, 600)));
        }
    }

    private void writeInBulk() {
        if (choice.happens(0.6)) {
            source.apply(new DeleteRange(KeyRange.prefix(Key.of(prefix + "bulk/")), false));
            return;
        }
        List<Operation> puts = new ArrayList<>();
        for (long left = choice.spread(2, BULK_KEYS_MAX); left > 0; left--) {
            puts.add(Put.of(Key.of(prefix + "bulk/" + left), Value.of("b")));
        }
        source.apply(new Txn(List.of(), puts, List.of()));
    }

    private Put put(Key key) {
        Value value = Value.of(source.index + "v".repeat((int) choice.spread(1, 200)));
        return new Put(key, value, choice.happens(0.3) ? lease() : 0, false, false, false);
    }

    private Key key(int number) {
        return Key.of(prefix + "key/" + number);
    }

    private long lease() {
        List<Lease> leases = source.store.leases();
        return leases.isEmpty() ? 0 : leases.get(choice.below(leases.size())).id();
    }

    private AuthCommand authChange() {
        String user = prefix + "user" + choice.below(2);
        String role = prefix + "role";
        return switch (choice.below(14)) {
            case 0, 1 -> new AuthCommand.AddUser(user, "hash" + source.index);
            case 2 -> new AuthCommand.DeleteUser(user);
            case 3 -> new AuthCommand.AddRole(role);
            case 4, 6 -> new AuthCommand.GrantRole(user, role);
            case 7 -> new AuthCommand.RevokeRole(user, role);
            case 8 -> new AuthCommand.RevokePermission(role, KeyRange.of(key(choice.below(3))));
            case 9, 10 -> new AuthCommand.Enable();
            case 11 -> new AuthCommand.Disable();
            case 5, 12 ->
                    new AuthCommand.GrantPermission(
                            role,
                            new Permission(
                                    KeyRange.of(key(choice.below(3))), Permission.Type.READWRITE));
            default -> new AuthCommand.ChangePassword(user, "hash" + source.index);
        };
    }
}

package io.jangada.simtools.load.consistency;

import static io.jangada.simtools.load.ClientLoad.encode;

import io.jangada.database.Commands;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Permission;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;

/**
 * Generates the commands of {@link ConsistencyLoad}. A log entry names its command's kind in its
 * first byte, so that a fault can replace the command with a similar one.
 */
final class ConsistencyCommands {
    private static final int KEYS = 8;
    private static final int LEASES = 4;
    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final List<Kind> WEIGHTED_KINDS =
            KINDS.stream()
                    .flatMap(kind -> Collections.nCopies(kind.weight, kind).stream())
                    .toList();

    private enum Kind {
        PUT(8),
        TXN(1),
        DELETE(1),
        COMPACT(2),
        LEASE_GRANT(2),
        LEASE_UPKEEP(2),
        AUTH(3);

        final int weight;

        Kind(int weight) {
            this.weight = weight;
        }
    }

    private final Choice choice;
    private long revision = 1;
    private long keeper;

    ConsistencyCommands(Choice choice) {
        this.choice = choice;
    }

    /** Returns the database's command within a log entry. */
    static Bytes command(Bytes entry) {
        return entry.slice(1, entry.size());
    }

    /** Compactions aim just below the revision that a client has seen last. */
    void observeRevision(long seen) {
        revision = seen;
    }

    Bytes nextEntry() {
        Kind kind = WEIGHTED_KINDS.get(choice.below(WEIGHTED_KINDS.size()));
        Bytes command = generate(kind);
        ByteBuffer entry = ByteBuffer.allocate(1 + command.size());
        return Bytes.owned(entry.put((byte) KINDS.indexOf(kind)).put(command.buffer()).array());
    }

    /** Returns a command of the same kind as the one in {@code entry}. */
    Bytes similarCommand(Bytes entry) {
        return generate(KINDS.get(entry.at(0)));
    }

    private Bytes generate(Kind kind) {
        return switch (kind) {
            case PUT -> encode(put(key("a/")));
            // The events of this revision are not in key order.
            case TXN ->
                    encode(new Txn(List.of(), List.of(put(key("b/")), put(key("a/"))), List.of()));
            case DELETE -> encode(DeleteRange.of(keyRange()));
            case COMPACT -> encode(new Compact(Math.max(1, revision - choice.below(20))));
            case LEASE_GRANT -> encode(new LeaseGrant(lease(), choice.between(1, 60)));
            case LEASE_UPKEEP -> encode(leaseUpkeep());
            case AUTH -> Commands.encode(auth());
        };
    }

    private Put put(Key key) {
        long lease = choice.happens(0.2) ? lease() : 0;
        return new Put(key, Value.of("v" + choice.below(1000)), lease, false, false, false);
    }

    private Command leaseUpkeep() {
        return switch (choice.below(4)) {
            case 0 -> new LeaseKeeper(++keeper);
            case 1 ->
                    new LeaseCheckpoint(
                            keeper,
                            List.of(new LeaseCheckpoint.Remaining(lease(), choice.below(60))));
            default -> new LeaseRevoke(lease(), 0);
        };
    }

    private AuthCommand auth() {
        String user = "user" + choice.below(2);
        String role = "role" + choice.below(2);
        return switch (choice.below(8)) {
            case 0, 1 -> new AuthCommand.AddUser(user, "hash" + choice.below(100));
            case 2 -> new AuthCommand.ChangePassword(user, "hash" + choice.below(100));
            case 3 -> new AuthCommand.AddRole(role);
            case 4 -> new AuthCommand.GrantRole(user, role);
            case 5 ->
                    new AuthCommand.GrantPermission(
                            role, new Permission(keyRange(), Permission.Type.READ));
            case 6 -> new AuthCommand.DeleteRole(role);
            default -> new AuthCommand.DeleteUser(user);
        };
    }

    private KeyRange keyRange() {
        return choice.happens(0.2) ? KeyRange.prefix(Key.of("b/")) : KeyRange.of(key("a/"));
    }

    private Key key(String prefix) {
        return Key.of(prefix + choice.below(KEYS));
    }

    private long lease() {
        return 1L + choice.below(LEASES);
    }
}

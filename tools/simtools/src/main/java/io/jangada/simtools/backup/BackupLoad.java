package io.jangada.simtools.backup;

import static io.jangada.simtools.load.ClientLoad.encode;

import io.jangada.database.Commands;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Put;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;

/** The load of the backup's simulations. */
public final class BackupLoad {
    private BackupLoad() {}

    public static Bytes put(String key, String value) {
        return encode(Put.of(Key.of(key), Value.of(value)));
    }

    /**
     * Draws a command of any kind, on the keys from "k" on. Some are refused, which a replay must
     * repeat.
     */
    public static Bytes draw(Choice choice, long revision) {
        Key key = Key.of("k" + choice.below(12));
        long lease = choice.below(4);
        Value value = Value.of("v".repeat(choice.below(200)));
        return switch (choice.below(12)) {
            case 0 -> encode(DeleteRange.of(KeyRange.from(key)));
            case 1 -> encode(new Compact(revision - choice.below(3)));
            case 2 -> encode(new LeaseGrant(1 + lease, 60));
            case 3 -> Commands.encode(new AuthCommand.AddRole("r" + lease));
            case 4 -> Commands.encode(new AuthCommand.AddUser("u" + lease, "hash"));
            case 5 -> Commands.encode(new AuthCommand.DeleteUser("u" + lease));
            default -> encode(new Put(key, value, lease, false, false, false));
        };
    }
}

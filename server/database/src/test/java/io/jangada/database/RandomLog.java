package io.jangada.database;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A seeded log of commands on a few keys, in which the cluster version rises at one index. It
 * applies itself as a member would, and knows the state that a {@link Database} has at each index.
 */
final class RandomLog {
    static final long TERM = 7;

    private final Random random;
    private final long raiseIndex;
    private final List<Bytes> commands = new ArrayList<>();

    RandomLog(long seed, long raiseIndex) {
        this.random = new Random(seed);
        this.raiseIndex = raiseIndex;
    }

    private Bytes command(long index) {
        while (commands.size() < index) {
            commands.add(
                    random.nextInt(20) == 0
                            ? Commands.encode(new AuthCommand.AddUser("u" + commands.size(), "h"))
                            : Commands.encode(storeCommand(), Long.MAX_VALUE));
        }
        return commands.get((int) index - 1);
    }

    private Command storeCommand() {
        return switch (random.nextInt(16)) {
            case 0 -> new LeaseGrant(1 + random.nextInt(3), 60);
            case 1 -> new LeaseRevoke(1 + random.nextInt(6), 0);
            case 2 -> new Compact(commands.size() / 4);
            case 3 -> DeleteRange.of(KeyRange.of(key("a"), key("a")));
            case 4, 5 -> new Txn(List.of(), List.of(put("b"), put("a")), List.of());
            default -> put("a");
        };
    }

    private Put put(String prefix) {
        Value value = Value.of("v".repeat(random.nextInt(200)));
        return new Put(
                key(prefix), value, Math.max(0, random.nextInt(12) - 8), false, false, false);
    }

    private Key key(String prefix) {
        return Key.of(prefix + random.nextInt(30));
    }

    /** The session result that {@link #apply} saves for each index after the raise. */
    static Bytes result(long index) {
        return Bytes.utf8("result " + index);
    }

    /** Applies the entries after the database's position up to {@code last}, as one batch. */
    void apply(DurableDatabase database, long last) {
        for (long index = database.position().index() + 1; index <= last; index++) {
            if (index == raiseIndex) {
                database.clusterVersionRaised(2);
            } else {
                database.applyWithoutResult(index, command(index));
            }
            if (index > raiseIndex) {
                database.saveResult(index, result(index));
            }
        }
        database.commit(new Position(last, TERM));
    }

    /** The snapshot of a {@link Database} after the entries up to {@code last}. */
    Bytes stateAt(long last) {
        Database twin = new Database();
        for (long index = 1; index <= last; index++) {
            if (index == raiseIndex) {
                twin.clusterVersionRaised(2);
            } else {
                twin.applyWithoutResult(index, command(index));
            }
        }
        return bytes(twin.snapshot());
    }

    /** Reads and closes a snapshot. */
    static Bytes bytes(Image snapshot) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (snapshot) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                all.writeBytes(piece.toArray());
            }
        }
        return Bytes.owned(all.toByteArray());
    }
}

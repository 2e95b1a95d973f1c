package io.jangada.server.datadir;

import io.jangada.database.EngineInspection;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.node.storage.Identity;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.rocksdb.RocksDbDirectory;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The record in a store that names its data directory: cluster ID, member ID and incarnation, eight
 * big-endian bytes each. The last two decide. The cluster ID only explains a refusal, because
 * {@code --force-new-cluster} changes it.
 */
final class StoreOwner {
    static final String RECORD = "owner";

    private static final int BYTES = 3 * Long.BYTES;

    private StoreOwner() {}

    /** Whose a store is. It is unknown for one that is empty or cannot be opened. */
    enum Ownership {
        OWN,
        FOREIGN,
        UNKNOWN
    }

    /** Reads the owner of the closed store at {@code path}, and changes no file. */
    static Ownership inspect(Path path, Identity identity) {
        try (var directory = RocksDbDirectory.readOnly(path, RocksDbDirectory.MEMORY_BYTES_MIN)) {
            StorageEngine engine = directory.open();
            Bytes record =
                    engine == null ? null : EngineInspection.of(engine).records().get(RECORD);
            check(path, record, identity);
            return record == null ? Ownership.UNKNOWN : Ownership.OWN;
        } catch (StartupException _) {
            return Ownership.FOREIGN;
        } catch (EngineException _) {
            return Ownership.UNKNOWN;
        }
    }

    static Bytes encode(Identity identity) {
        return Bytes.owned(
                ByteBuffer.allocate(BYTES)
                        .putLong(identity.clusterId())
                        .putLong(identity.memberId().value())
                        .putLong(identity.incarnation())
                        .array());
    }

    static ServerId memberId(Bytes record) {
        ByteBuffer fields = record.buffer();
        return new ServerId(fields.getLong(fields.position() + Long.BYTES));
    }

    static long incarnation(Bytes record) {
        ByteBuffer fields = record.buffer();
        return fields.getLong(fields.position() + 2 * Long.BYTES);
    }

    /** Throws unless the store has no owner yet, or belongs to {@code identity}. */
    static void check(Path store, @Nullable Bytes record, Identity identity)
            throws StartupException {
        if (record == null) {
            return;
        }
        ByteBuffer fields = record.buffer();
        long cluster = fields.getLong();
        ServerId member = new ServerId(fields.getLong());
        if (member.equals(identity.memberId()) && fields.getLong() == identity.incarnation()) {
            return;
        }
        String owner;
        if (cluster != identity.clusterId()) {
            owner = "cluster %x, not %x".formatted(cluster, identity.clusterId());
        } else if (!member.equals(identity.memberId())) {
            owner = "member %s, not %s".formatted(member, identity.memberId());
        } else {
            owner = "another data directory of member " + member;
        }
        throw new StartupException(
                "the store in %s belongs to %s; %s; otherwise put this member's own store back, or move that one away"
                        .formatted(store, owner, ServerDirectory.MERGED_ADVICE));
    }
}

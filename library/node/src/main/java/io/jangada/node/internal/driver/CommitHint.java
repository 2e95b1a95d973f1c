package io.jangada.node.internal.driver;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The file that names a committed entry of this member's log. It is overwritten in place, and
 * fsynced only after a member's removal. An older value is still true, and a member that finds a
 * leader needs none, so no failure of this file stops the member. node/FORMATS.md has the format.
 * One thread at a time.
 */
public final class CommitHint {
    public static final String FILE = "commit";

    private static final System.Logger LOG = System.getLogger(CommitHint.class.getName());
    private static final int VERSION = 1;
    private static final int INDEX_OFFSET = 20;
    private static final int TERM_OFFSET = 28;
    private static final int BYTES = 40;

    private final Disk disk;
    private final Identity identity;
    private boolean exists;
    private boolean warned;

    public CommitHint(Disk disk, Identity identity) {
        this.disk = disk;
        this.identity = identity;
    }

    /** Returns null if the file is missing, damaged, or from another directory or cluster. */
    public @Nullable LogPosition read() {
        ByteBuffer stored = ByteBuffer.allocate(BYTES);
        try {
            if (!disk.exists(FILE) || disk.read(FILE, 0, stored) < BYTES) {
                return null;
            }
        } catch (IOException unreadable) {
            warnOnce("read", unreadable);
            return null;
        }
        long index = stored.getLong(INDEX_OFFSET);
        long term = stored.getLong(TERM_OFFSET);
        exists = encode(index, term).equals(stored.flip());
        return exists ? new LogPosition(index, term) : null;
    }

    void write(LogPosition committed, boolean durably) {
        try {
            if (!exists) {
                disk.create(FILE, BYTES);
                exists = true;
            }
            disk.write(FILE, 0, encode(committed.index(), committed.term()));
            if (durably) {
                disk.force(FILE);
            }
        } catch (IOException unwritten) {
            warnOnce("written", unwritten);
        }
    }

    private ByteBuffer encode(long index, long term) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putInt(VERSION);
        bytes.putLong(identity.clusterId()).putLong(identity.incarnation());
        bytes.putLong(index).putLong(term);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, bytes.position());
        return bytes.putInt((int) checksum.getValue()).flip();
    }

    private void warnOnce(String verb, IOException failure) {
        if (!warned) {
            warned = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the file %s of member %s cannot be %s, so after a restart it may not know which of its entries are committed: %s"
                            .formatted(FILE, identity.memberId(), verb, failure.getMessage()));
        }
    }
}

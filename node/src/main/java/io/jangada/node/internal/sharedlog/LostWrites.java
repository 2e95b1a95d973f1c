package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DualCopyFile;
import io.jangada.node.internal.disk.MetadataBlock;
import io.jangada.node.internal.disk.RecoveryException;
import io.jangada.node.internal.protocol.admission.BootState;
import io.jangada.node.internal.wal.IdentityFile;
import io.jangada.node.internal.wal.VoteFile;
import io.jangada.node.storage.BootFile;
import io.jangada.node.storage.Disk;
import io.jangada.raft.HardState;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Turns a replica that may have lost acknowledged writes into a directory that went back in time:
 * it recovers what it has, and is refused until its group re-admits it.
 */
public final class LostWrites {
    /** An empty file in such a directory, which tells the host to ask for the re-admission. */
    public static final String FILE = "writes-lost";

    /** More votes than a ring holds. */
    private static final long VOTES_LOST_MAX = RedoRing.CAPACITY_BYTES_MAX / RedoRing.BLOCK_BYTES;

    private LostWrites() {}

    /** The record that stands for the lost writes, also in a spill file. */
    static RedoRecord marker(long replicaKey) {
        return RedoRecord.of(replicaKey, new Disk.Operation.Write(FILE, List.of()));
    }

    static String describe(int replicas) {
        return replicas
                + " replicas may have lost acknowledged writes, and neither vote nor serve until"
                + " their groups have re-admitted them";
    }

    /** Durable on return, and safe to repeat. */
    static void mark(Disk files) throws IOException {
        if (!files.list().contains(IdentityFile.FILE)) {
            return; // The replica has never run.
        }
        try {
            MetadataBlock identityBlock =
                    readBest(files, IdentityFile.FILE, MetadataBlock.Kind.IDENTITY);
            IdentityFile identity = IdentityFile.of(files, identityBlock);
            IdentityFile.Content content = identity.content();
            BootFile boots = BootFile.open(files, content.identity());
            ByteBuffer body = boots.body();
            if (body == null) {
                return; // It has never sent a message, or its peers refuse it for the missing
                // boots.
            }
            boots.write(BootState.decode(body).asRefused().encode());

            // Recovery would refuse files that prove a lost record or vote to have been durable.
            identity.write(
                    content.withLog(content.lastSegment(), 0, content.base()),
                    1 - identityBlock.copy());
            MetadataBlock vote = readBest(files, VoteFile.FILE, MetadataBlock.Kind.VOTE);
            HardState state = VoteFile.Content.decode(vote.body()).hardState();
            // In term 0, it would take the data of a durable state machine for another member's.
            VoteFile.Content kept =
                    new VoteFile.Content(
                            state.currentTerm() == 0 ? new HardState(1, null) : state, 0);
            DualCopyFile.rewrite(
                    files,
                    VoteFile.FILE,
                    1 - vote.copy(),
                    kept.toBlock(vote.storageId(), vote.sequence() + VOTES_LOST_MAX));
        } catch (RecoveryException | MetadataBlock.NewerFormatException unusable) {
            throw new IOException(unusable.getMessage(), unusable);
        }
        files.create(FILE, 0);
        files.force(FILE);
        files.forceDirectory();
    }

    private static MetadataBlock readBest(Disk files, String file, MetadataBlock.Kind kind)
            throws IOException, MetadataBlock.NewerFormatException {
        files.force(file);
        MetadataBlock best = DualCopyFile.read(files, file, kind).best();
        if (best == null) {
            throw new IOException(file + ": both copies are corrupt");
        }
        return best;
    }
}

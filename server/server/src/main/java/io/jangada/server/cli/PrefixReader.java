package io.jangada.server.cli;

import io.jangada.api.internal.PairStream;
import io.jangada.database.internal.snapshot.StoreSnapshotHeader;
import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Picks the pairs of a key range at one revision from a store's snapshot, which lists the versions
 * by key and then by revision. It holds one piece of the snapshot at a time.
 */
final class PrefixReader implements StoreSnapshotReader.Sink {
    private final KeyRange keyRange;
    private final long revision;
    private final List<KeyValue> picked = new ArrayList<>();
    private long compactRevision;

    /** The newest version so far, up to the revision, of the current key. */
    private @Nullable KeyValue candidate;

    private PrefixReader(KeyRange keyRange, long revision) {
        this.keyRange = keyRange;
        this.revision = revision;
    }

    /**
     * Writes the pairs at the header's revision as a {@link PairStream}.
     *
     * @throws IOException also if the snapshot has compacted that revision
     */
    static void copy(Image snapshot, KeyRange keyRange, PairStream.Header header, OutputStream out)
            throws IOException {
        PrefixReader sink = new PrefixReader(keyRange, header.revision());
        StoreSnapshotReader parser = new StoreSnapshotReader(sink);
        PairStream.Writer writer = null;
        for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
            parser.take(piece);
            if (sink.compactRevision > header.revision()) {
                throw new IOException(
                        "the backup has compacted revision %d; its history begins at revision %d"
                                .formatted(header.revision(), sink.compactRevision));
            }
            if (!sink.picked.isEmpty()) {
                writer = writer == null ? new PairStream.Writer(out, header) : writer;
                sink.drainTo(writer);
            }
        }
        parser.end();
        sink.finishKey();
        writer = writer == null ? new PairStream.Writer(out, header) : writer;
        sink.drainTo(writer);
        writer.end();
    }

    @Override
    public void header(StoreSnapshotHeader header) {
        compactRevision = header.compactRevision();
    }

    @Override
    public void version(KeyValue version) {
        if (candidate != null && !candidate.key().equals(version.key())) {
            finishKey();
        }
        if (version.modRevision() <= revision && keyRange.contains(version.key())) {
            candidate = version;
        }
    }

    private void finishKey() {
        if (candidate != null && !candidate.isTombstone()) {
            picked.add(candidate);
        }
        candidate = null;
    }

    private void drainTo(PairStream.Writer writer) throws IOException {
        for (KeyValue pair : picked) {
            writer.write(pair.key().buffer(), pair.value().buffer(), pair.lease());
        }
        picked.clear();
    }
}

package io.jangada.cli.tool;

import com.google.protobuf.ByteString;

import io.jangada.cli.pairs.PairSource;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;
import io.jangada.database.internal.snapshot.StoreSnapshotReader;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.node.Image;
import io.jangada.raft.Bytes;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Picks the pairs of a key range at one revision from a store's snapshot, which lists the versions
 * by key and then by revision. It holds one piece of the snapshot at a time.
 */
public final class BackupPairs implements PairSource {
    private final String from;
    private final Image snapshot;
    private final KeyRange keyRange;
    private final long clusterId;
    private final long revision;
    private final Queue<KeyValue> picked = new ArrayDeque<>();
    private final StoreSnapshotReader parser = new StoreSnapshotReader(new Picker());
    private long compactRevision;
    private boolean isAtEnd;

    /** The newest version so far, up to the revision, of the current key. */
    private @Nullable KeyValue candidate;

    /** Reads up to the first pair, so that a compacted revision fails before any output. */
    BackupPairs(String from, Image snapshot, KeyRange keyRange, long clusterId, long revision) {
        this.from = from;
        this.snapshot = snapshot;
        this.keyRange = keyRange;
        this.clusterId = clusterId;
        this.revision = revision;
        fill();
    }

    /** Returns 0 if the backup does not name its cluster. */
    public long clusterId() {
        return clusterId;
    }

    public long revision() {
        return revision;
    }

    @Override
    public io.jangada.client.@Nullable KeyValue next() {
        fill();
        KeyValue pair = picked.poll();
        return pair == null
                ? null
                : new io.jangada.client.KeyValue(
                        ByteString.copyFrom(pair.key().buffer()),
                        ByteString.copyFrom(pair.value().buffer()),
                        0,
                        0,
                        0,
                        pair.lease());
    }

    private void fill() {
        try {
            while (picked.isEmpty() && !isAtEnd) {
                readPiece();
            }
        } catch (IOException | UncheckedIOException failed) {
            throw failure(from, new StartupException("cannot read " + from, failed));
        }
    }

    private void readPiece() throws IOException {
        Bytes piece = snapshot.next();
        if (piece == null) {
            parser.end();
            finishKey();
            isAtEnd = true;
        } else {
            parser.take(piece);
        }
        if (compactRevision > revision) {
            throw new IOException(
                    "the backup has compacted revision %d; its history begins at revision %d"
                            .formatted(revision, compactRevision));
        }
    }

    static CommandException failure(String from, StartupException cause) {
        return new CommandException(
                "cannot read %s, and nothing was changed: %s"
                        .formatted(
                                ByteText.quote(ByteText.of(from)),
                                ByteText.of(
                                        cause.userMessage()
                                                .replace("cannot read " + from + ": ", ""))));
    }

    private final class Picker implements StoreSnapshotReader.Sink {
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
    }

    private void finishKey() {
        if (candidate != null && !candidate.isTombstone()) {
            picked.add(candidate);
        }
        candidate = null;
    }
}

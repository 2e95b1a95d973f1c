package io.jangada.server.etcdfile;

import io.jangada.database.ImportedImage;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;
import io.jangada.server.bbolt.BboltReader;
import io.jangada.server.etcdfile.EtcdKeyIndex.History;
import io.jangada.server.etcdfile.EtcdKeyIndex.Location;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.LongConsumer;

/** Reads the versions that an {@link EtcdKeyIndex} points to, one at a time and in key order. */
final class EtcdVersionReader implements ImportedImage.Versions {
    private final BboltReader reader;
    private final EtcdContents contents;
    private final LongConsumer onProgress;
    private final Iterator<History> histories;
    private final long versions;
    private @Nullable History history;

    /** The index of the next version in {@link #history}. */
    private int position;

    private long versionsRead;

    /**
     * @param onProgress receives a number that rises to the size of the file
     */
    EtcdVersionReader(BboltReader reader, EtcdContents contents, LongConsumer onProgress) {
        Collection<History> all = contents.keys().histories().values();
        this.reader = reader;
        this.contents = contents;
        this.onProgress = onProgress;
        this.histories = all.iterator();
        this.versions = all.stream().mapToLong(key -> key.locations.size()).sum();
    }

    @Override
    public @Nullable KeyValue next() {
        if (history == null || position == history.locations.size()) {
            if (!histories.hasNext()) {
                return null;
            }
            history = histories.next();
            position = 0;
        }
        Location location = history.locations.get(position++);
        onProgress.accept((long) ((double) ++versionsRead / versions * reader.fileBytes()));
        if (location.tombstone()) {
            return KeyValue.tombstone(history.newest.key(), location.revision());
        }
        io.jangada.api.mvccpb.KeyValue stored = EtcdKeyIndex.parse(read(location));
        boolean detach = position == history.locations.size() && contents.hasMissingLease(history);
        return new KeyValue(
                history.newest.key(),
                stored.getCreateRevision(),
                stored.getModRevision(),
                stored.getVersion(),
                Value.copyOf(stored.getValue().asReadOnlyByteBuffer()),
                detach ? 0 : stored.getLease());
    }

    private ByteBuffer read(Location location) {
        try {
            ByteBuffer record = reader.read(location.offset(), location.bytes());
            if (EtcdKeyIndex.checksum(record) != location.checksum()) {
                throw reader.damaged(
                        location.offset(), "the file has changed since it was verified");
            }
            return record;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        try {
            reader.close();
        } catch (IOException _) {
            // The file was only read, so nothing is lost.
        }
    }
}

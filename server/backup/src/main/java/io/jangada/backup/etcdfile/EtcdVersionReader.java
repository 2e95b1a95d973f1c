package io.jangada.backup.etcdfile;

import io.jangada.backup.bbolt.BboltReader;
import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;
import io.jangada.kv.store.VersionSource;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/** Reads the versions that an {@link EtcdKeyIndex} points to, one at a time and in key order. */
final class EtcdVersionReader implements VersionSource {
    private final BboltReader reader;
    private final EtcdContents contents;
    private final LongConsumer onProgress;
    private final EventOrderIndex.Cursor eventOrders;
    private final RetainedVersions versions;
    private long versionsRead;

    /**
     * @param onProgress receives a number that rises to the size of the file
     */
    EtcdVersionReader(Path file, EtcdContents contents, LongConsumer onProgress)
            throws IOException {
        this.contents = contents;
        this.onProgress = onProgress;
        this.eventOrders = contents.keys().eventOrders();
        this.versions = contents.keys().retainedVersions();
        this.reader = BboltReader.open(file);
    }

    @Override
    public @Nullable EventOrder nextEventOrder() {
        return eventOrders.next();
    }

    @Override
    public @Nullable KeyValue next() {
        IndexedVersion location = versions.next();
        if (location == null) {
            return null;
        }
        double done = (double) ++versionsRead / contents.keys().versionCount();
        onProgress.accept((long) (done * reader.fileBytes()));
        KeyValue version = location.version();
        if (version.isTombstone()) {
            return version;
        }
        io.jangada.api.mvccpb.KeyValue stored = EtcdKeyIndex.parse(read(location));
        boolean detach = versions.isNewest() && !contents.hasLease(version.lease());
        return new KeyValue(
                version.key(),
                version.createRevision(),
                version.modRevision(),
                version.version(),
                Value.copyOf(stored.getValue().asReadOnlyByteBuffer()),
                detach ? 0 : version.lease());
    }

    private ByteBuffer read(IndexedVersion location) {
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

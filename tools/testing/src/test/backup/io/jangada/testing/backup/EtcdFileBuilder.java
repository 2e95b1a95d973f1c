package io.jangada.testing.backup;

import com.google.protobuf.ByteString;

import io.jangada.api.internal.leasepb.Lease;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.backup.bbolt.BboltWriter;
import io.jangada.backup.etcdfile.EtcdSchema;
import io.jangada.backup.etcdfile.RevisionKey;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds a {@code member/snap/db} record by record, for states that etcd is hard to bring into. */
public final class EtcdFileBuilder {
    private final Map<String, SortedMap<byte[], byte[]>> buckets = new TreeMap<>();

    public EtcdFileBuilder() {
        for (String name : List.of("key", "meta", "lease", "auth", "authUsers", "authRoles")) {
            bucket(name);
        }
        // A file without it counts as a backup of Jangada.
        record("meta", EtcdSchema.CONSISTENT_INDEX, new byte[Long.BYTES]);
    }

    private SortedMap<byte[], byte[]> bucket(String name) {
        return buckets.computeIfAbsent(name, _ -> new TreeMap<>(Arrays::compareUnsigned));
    }

    public EtcdFileBuilder without(String bucket) {
        buckets.remove(bucket);
        return this;
    }

    public EtcdFileBuilder record(String bucket, byte[] key, byte[] value) {
        bucket(bucket).put(key, value);
        return this;
    }

    public EtcdFileBuilder record(String bucket, String key, byte[] value) {
        return record(bucket, key.getBytes(StandardCharsets.UTF_8), value);
    }

    public static KeyValue.Builder version(String key, long created, long revision, long version) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setCreateRevision(created)
                .setModRevision(revision)
                .setVersion(version)
                .setValue(ByteString.copyFromUtf8("value"));
    }

    public EtcdFileBuilder put(int position, KeyValue.Builder version) {
        return record(
                "key",
                new RevisionKey(version.getModRevision(), position, false).encode(),
                version.build().toByteArray());
    }

    public EtcdFileBuilder create(long revision, int position, String key) {
        return put(position, version(key, revision, revision, 1));
    }

    public EtcdFileBuilder delete(long revision, int position, String key) {
        return record(
                "key",
                new RevisionKey(revision, position, true).encode(),
                KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).build().toByteArray());
    }

    public EtcdFileBuilder compaction(String name, long revision) {
        return record("meta", name, new RevisionKey(revision, 0, false).encode());
    }

    public EtcdFileBuilder lease(long id, long ttl, long remaining) {
        Lease lease = Lease.newBuilder().setID(id).setTTL(ttl).setRemainingTTL(remaining).build();
        return record("lease", ByteBuffer.allocate(8).putLong(id).array(), lease.toByteArray());
    }

    public Path write(Path file) throws IOException {
        List<BboltWriter.Bucket> all = new ArrayList<>();
        buckets.forEach((name, records) -> {
            List<BboltWriter.Entry> entries = new ArrayList<>();
            records.forEach((key, value) -> entries.add(BboltWriter.Entry.of(key, value)));
            all.add(new BboltWriter.Bucket(name, entries));
        });
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            for (ByteBuffer part : new BboltWriter(all, () -> {})) {
                while (part.hasRemaining()) {
                    channel.write(part);
                }
            }
        }
        return file;
    }
}

package io.jangada.backup.etcdfile;

import static com.google.common.base.Preconditions.checkArgument;

import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.backup.bbolt.BboltReader;
import io.jangada.backup.bbolt.BboltReader.Entry;
import io.jangada.database.EncodedImage;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.Lease;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.store.StoreSnapshotHeader;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** What one pass over etcd's buckets finds: everything except the values of the keys. */
final class EtcdContents implements AutoCloseable {
    private static final Pattern VERSION = Pattern.compile("[0-9]{1,4}\\.[0-9]{1,4}\\.[0-9]{1,4}");

    /** etcd creates these at its first start. Without one, its data would be lost unnoticed. */
    private static final List<String> REQUIRED_BUCKETS =
            List.of(
                    EtcdSchema.KEY_BUCKET,
                    EtcdSchema.META_BUCKET,
                    EtcdSchema.LEASE_BUCKET,
                    EtcdSchema.AUTH_BUCKET,
                    EtcdSchema.USERS_BUCKET,
                    EtcdSchema.ROLES_BUCKET);

    private final BboltReader reader;
    private final EtcdKeyIndex keys;
    private final EtcdKeyIndex.Totals totals;
    private final EtcdAuthDecoder auth = new EtcdAuthDecoder();
    private final NavigableMap<Long, io.jangada.api.internal.leasepb.Lease> leases =
            new TreeMap<>();
    private final List<AlarmMember> alarms = new ArrayList<>();
    private final Set<String> memberIds = new HashSet<>();
    private final List<String> missingBuckets = new ArrayList<>(REQUIRED_BUCKETS);
    private final CRC32C hash = new CRC32C();
    private long compactRevision = -1;
    private Histories histories = Histories.NONE;
    private String storageVersion = "";
    private boolean hasLogIndex;
    private long records;
    private long recordBytes;

    /**
     * Reads and checks all buckets.
     *
     * @param sortMemoryBytes the heap for sorting the keys; the rest goes to {@code
     *     temporaryDirectory}
     * @param onProgress receives the share that is done, from 0 to 1
     */
    EtcdContents(
            BboltReader reader,
            Path temporaryDirectory,
            long sortMemoryBytes,
            DoubleConsumer onProgress)
            throws IOException {
        this.reader = reader;
        // The keys come first in the file, but the compact revision and the gaps say which of them
        // count.
        reader.scan(
                Set.of(EtcdSchema.META_BUCKET, EtcdSchema.JANGADA_BUCKET)::contains,
                (_, entry) -> decode(entry, this::addMeta));
        // etcd takes a skipped revision for an ordinary one, and may compact there.
        compactRevision = histories.ceiling(compactRevision);
        this.keys =
                new EtcdKeyIndex(compactRevision, histories, temporaryDirectory, sortMemoryBytes);
        try {
            scanBuckets(done -> onProgress.accept(done / 2));
            this.totals =
                    keys.finish(reader, this::hasLease, done -> onProgress.accept((1 + done) / 2));
            History current = histories.current();
            if (current != null && current.firstRevision() > keys.revision()) {
                throw reader.damaged(
                        0, "the changes before history " + current.name() + " are missing");
            }
            totals.withHistory().addLeases(leases.size());
            totals.withoutHistory().addLeases(leases.size());
        } catch (IOException | RuntimeException failed) {
            keys.close();
            throw failed;
        }
    }

    private void scanBuckets(DoubleConsumer onProgress) throws IOException {
        reader.scan(
                _ -> true,
                new BboltReader.Visitor() {
                    @Override
                    public void bucket(String name) {
                        missingBuckets.remove(name);
                        hash.update(name.getBytes(StandardCharsets.ISO_8859_1));
                    }

                    @Override
                    public void entry(String bucket, Entry entry) throws IOException {
                        hash.update(entry.key().slice());
                        hash.update(entry.value().slice());
                        decode(entry, _ -> add(bucket, entry));
                        records++;
                        recordBytes += entry.key().limit() + entry.value().limit();
                        onProgress.accept((double) recordBytes / reader.fileBytes());
                    }
                });
        if (!missingBuckets.isEmpty()) {
            throw reader.damaged(
                    0,
                    "this bbolt file is not a database of etcd: it has no bucket \"%s\""
                            .formatted(missingBuckets.getFirst()));
        }
    }

    private void decode(Entry entry, Consumer<Entry> decoder) throws IOException {
        try {
            decoder.accept(entry);
        } catch (IllegalArgumentException malformed) {
            throw reader.damaged(entry.offset(), String.valueOf(malformed.getMessage()));
        }
    }

    private void addMeta(Entry entry) {
        switch (EtcdRecords.ascii(entry.key())) {
            case EtcdSchema.SCHEDULED_COMPACTION, EtcdSchema.FINISHED_COMPACTION -> {
                long revision = RevisionKey.decode(entry.value()).revision();
                checkArgument(
                        revision <= EtcdKeyIndex.REVISION_MAX, "the compact revision is too large");
                compactRevision = Math.max(compactRevision, revision);
            }
            case EtcdSchema.STORAGE_VERSION -> {
                storageVersion = EtcdRecords.ascii(entry.value());
                checkArgument(
                        VERSION.matcher(storageVersion).matches(),
                        "the storage version is corrupt");
            }
            case EtcdSchema.HISTORIES -> histories = Histories.decode(entry.value());
            case EtcdSchema.CONSISTENT_INDEX -> hasLogIndex = true;
            default -> {} // The others describe etcd's Raft log.
        }
    }

    private void add(String bucket, Entry entry) {
        switch (bucket) {
            case EtcdSchema.KEY_BUCKET -> keys.add(entry);
            case EtcdSchema.LEASE_BUCKET -> addLease(entry);
            case EtcdSchema.AUTH_BUCKET, EtcdSchema.USERS_BUCKET, EtcdSchema.ROLES_BUCKET ->
                    auth.add(bucket, entry);
            case EtcdSchema.ALARM_BUCKET ->
                    alarms.add(EtcdRecords.parse(AlarmMember.parser(), entry.key(), "an alarm"));
            case EtcdSchema.MEMBERS_BUCKET, EtcdSchema.REMOVED_MEMBERS_BUCKET ->
                    memberIds.add(EtcdRecords.ascii(entry.key()));
            default -> {}
        }
    }

    private void addLease(Entry entry) {
        var lease =
                EtcdRecords.parse(
                        io.jangada.api.internal.leasepb.Lease.parser(), entry.value(), "a lease");
        long id = EtcdRecords.number(entry.key(), "the ID of a lease");
        checkArgument(id != 0 && id == lease.getID(), "a lease is under another ID");
        leases.put(id, lease);
    }

    EncodedImage.State state() {
        List<Lease> granted = new ArrayList<>();
        leases.forEach((id, lease) -> {
            long ttl = Math.clamp(lease.getTTL(), 1, RequestValidator.TTL_MAX);
            granted.add(new Lease(id, granted.size() + 1, ttl, remainingSeconds(lease, ttl)));
        });
        boolean full = alarms.stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.NOSPACE);
        int count = granted.size();
        Histories own = isJangadaBackup() ? histories : histories.continuedInEtcd(0);
        var header =
                new StoreSnapshotHeader(
                        keys.revision(), compactRevision, full, 0, count, count, own);
        return new EncodedImage.State(header, auth.state(), granted);
    }

    private long remainingSeconds(io.jangada.api.internal.leasepb.Lease lease, long ttl) {
        if (isJangadaBackup() && lease.hasJangadaRemainingTtl()) {
            return Math.clamp(lease.getJangadaRemainingTtl(), 0, ttl);
        }
        return lease.getRemainingTTL() > 0 ? Math.min(lease.getRemainingTTL(), ttl) : ttl;
    }

    /**
     * Whether Jangada wrote the file and no etcd has used it: it has no members and no log index.
     */
    boolean isJangadaBackup() {
        return !hasLogIndex && memberIds.isEmpty();
    }

    EtcdKeyIndex keys() {
        return keys;
    }

    EtcdKeyIndex.Totals totals() {
        return totals;
    }

    /** A key may name a lease that does not exist. etcd keeps such a key forever. */
    boolean hasLease(long id) {
        return leases.containsKey(id);
    }

    /** etcd blames a member, or ID 0 if it cannot tell which. Any other ID is a standby's fence. */
    boolean hasFoundCorruption() {
        return alarms.stream()
                .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
                .map(AlarmMember::getMemberID)
                .anyMatch(id -> id == 0 || memberIds.contains(Long.toHexString(id)));
    }

    /** The CRC32C of the names of all buckets with their keys and values, as etcd computes it. */
    int hash() {
        return (int) hash.getValue();
    }

    /** The number of records in all buckets. */
    long records() {
        return records;
    }

    /** Empty before etcd 3.6. */
    String storageVersion() {
        return storageVersion;
    }

    @Override
    public void close() {
        keys.close();
    }
}

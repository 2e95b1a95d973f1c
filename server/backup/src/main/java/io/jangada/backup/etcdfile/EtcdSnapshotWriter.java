package io.jangada.backup.etcdfile;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;

import io.jangada.api.authpb.Permission;
import io.jangada.api.authpb.Role;
import io.jangada.api.authpb.User;
import io.jangada.api.authpb.UserAddOptions;
import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.backup.bbolt.BboltFormat;
import io.jangada.backup.bbolt.BboltWriter;
import io.jangada.backup.bbolt.BboltWriter.Bucket;
import io.jangada.backup.bbolt.BboltWriter.Entry;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.StoreSnapshot;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Maps a snapshot of the store to etcd's buckets. The database names no storage version, cluster
 * version, members or log index: etcd's restore supplies those, so that 3.4 to 3.7 all accept it.
 */
public final class EtcdSnapshotWriter {
    /** etcd finds a user's role by binary search, in the order of the names' UTF-8 bytes. */
    private static final Comparator<String> NAME_ORDER =
            Comparator.comparing(name -> name.getBytes(UTF_8), Arrays::compareUnsigned);

    private EtcdSnapshotWriter() {}

    /** Whether every name of a user or role fits into a bbolt key. Nothing else can fail to fit. */
    public static boolean canHold(AuthStore.State auth) {
        return Stream.concat(auth.users().keySet().stream(), auth.permissions().keySet().stream())
                .allMatch(name -> name.getBytes(UTF_8).length <= BboltFormat.KEY_BYTES_MAX);
    }

    /**
     * Lays out etcd's database, which lacks only the SHA-256 to be a snapshot file. {@code store}
     * must stay open while the result is read.
     *
     * @param noSpaceMemberId the member under whose ID the NOSPACE alarm is raised; 0 for no alarm
     * @param onRecord runs for each record of the layout, and may throw to give up
     */
    public static BboltWriter database(
            StoreSnapshot store, AuthStore.State auth, long noSpaceMemberId, Runnable onRecord) {
        List<Bucket> buckets =
                new ArrayList<>(
                        List.of(
                                new Bucket(EtcdSchema.ALARM_BUCKET, alarms(noSpaceMemberId)),
                                new Bucket(EtcdSchema.AUTH_BUCKET, authSettings(auth)),
                                new Bucket(EtcdSchema.ROLES_BUCKET, roles(auth)),
                                new Bucket(EtcdSchema.USERS_BUCKET, users(auth)),
                                new Bucket(EtcdSchema.CLUSTER_BUCKET, List.of()),
                                new Bucket(
                                        EtcdSchema.KEY_BUCKET,
                                        new KeyBucketEntries(store, /* withValues= */ true),
                                        new KeyBucketEntries(store, /* withValues= */ false)),
                                new Bucket(EtcdSchema.LEASE_BUCKET, leases(store)),
                                new Bucket(EtcdSchema.MEMBERS_BUCKET, List.of()),
                                new Bucket(EtcdSchema.REMOVED_MEMBERS_BUCKET, List.of()),
                                new Bucket(
                                        EtcdSchema.META_BUCKET,
                                        compaction(store.compactRevision()))));
        if (store.header().histories().current() != null) {
            Entry histories = entry(EtcdSchema.HISTORIES, store.header().histories().encode());
            buckets.add(new Bucket(EtcdSchema.JANGADA_BUCKET, List.of(histories)));
        }
        return new BboltWriter(buckets, onRecord);
    }

    private static Entry entry(String key, byte[] value) {
        return Entry.of(key.getBytes(UTF_8), value);
    }

    /** Returns the entries of {@code items} in {@code order}, each encoded when it is needed. */
    private static <T> Iterable<Entry> sorted(
            Collection<T> items, Comparator<T> order, Function<T, Entry> encoder) {
        List<T> sorted = new ArrayList<>(items);
        sorted.sort(order);
        return () -> sorted.stream().map(encoder).iterator();
    }

    private static List<Entry> alarms(long memberId) {
        if (memberId == 0) {
            return List.of();
        }
        AlarmMember alarm =
                AlarmMember.newBuilder().setMemberID(memberId).setAlarm(AlarmType.NOSPACE).build();
        return List.of(Entry.of(alarm.toByteArray(), new byte[0]));
    }

    private static List<Entry> compaction(long revision) {
        if (revision < 0) {
            return List.of();
        }
        byte[] key = new RevisionKey(revision, 0, false).encode();
        return List.of(
                entry(EtcdSchema.FINISHED_COMPACTION, key),
                entry(EtcdSchema.SCHEDULED_COMPACTION, key));
    }

    /** Negative IDs come last, because the keys are compared as unsigned bytes. */
    private static Iterable<Entry> leases(StoreSnapshot store) {
        return sorted(
                store.leases(),
                Comparator.comparing(Lease::id, Long::compareUnsigned),
                EtcdSnapshotWriter::lease);
    }

    /**
     * The remaining time does not go into {@code RemainingTTL}. An etcd without lease checkpoints,
     * which is the default, never clears that field and would renew the lease for that time only.
     */
    private static Entry lease(Lease lease) {
        var record =
                io.jangada.api.internal.leasepb.Lease.newBuilder()
                        .setID(lease.id())
                        .setTTL(lease.ttl());
        if (lease.remaining() < lease.ttl()) {
            record.setJangadaRemainingTtl(lease.remaining());
        }
        return Entry.of(Longs.toByteArray(lease.id()), record.build().toByteArray());
    }

    private static List<Entry> authSettings(AuthStore.State auth) {
        return List.of(
                entry(EtcdSchema.AUTH_ENABLED, new byte[] {(byte) (auth.enabled() ? 1 : 0)}),
                entry(EtcdSchema.AUTH_REVISION, Longs.toByteArray(auth.revision())));
    }

    private static Iterable<Entry> users(AuthStore.State auth) {
        return sorted(
                auth.users().entrySet(),
                Map.Entry.comparingByKey(NAME_ORDER),
                user -> user(user.getKey(), user.getValue()));
    }

    private static Entry user(String name, AuthStore.User user) {
        User record =
                User.newBuilder()
                        .setName(ByteString.copyFromUtf8(name))
                        .setPassword(password(user.hash()))
                        .addAllRoles(user.roles().stream().sorted(NAME_ORDER).toList())
                        .setOptions(
                                UserAddOptions.newBuilder().setNoPassword(user.hash().isEmpty()))
                        .build();
        return entry(name, record.toByteArray());
    }

    /**
     * The store keeps a bcrypt hash in Base64, and etcd keeps its bytes. A client can set a hash
     * that is not Base64; it matches no password, and must not begin to.
     */
    private static ByteString password(String hash) {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(hash));
        } catch (IllegalArgumentException malformed) {
            return ByteString.copyFromUtf8("*");
        }
    }

    private static Iterable<Entry> roles(AuthStore.State auth) {
        return sorted(
                auth.permissions().entrySet(),
                Map.Entry.comparingByKey(NAME_ORDER),
                role -> role(role.getKey(), role.getValue()));
    }

    private static Entry role(String name, List<io.jangada.kv.auth.Permission> permissions) {
        Role.Builder record = Role.newBuilder().setName(ByteString.copyFromUtf8(name));
        for (io.jangada.kv.auth.Permission permission : permissions) {
            record.addKeyPermissionBuilder()
                    .setKey(ByteString.copyFrom(permission.keyRange().key().buffer()))
                    .setRangeEnd(ByteString.copyFrom(permission.keyRange().end().buffer()))
                    .setPermType(Permission.Type.valueOf(permission.type().name()));
        }
        return entry(name, record.build().toByteArray());
    }
}

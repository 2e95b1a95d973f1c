package io.jangada.backup.etcdfile;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;

import io.jangada.api.authpb.Role;
import io.jangada.api.authpb.User;
import io.jangada.backup.bbolt.BboltReader.Entry;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Permission;

import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds the users and roles from etcd's three auth buckets. A malformed record causes an {@link
 * IllegalArgumentException}.
 */
final class EtcdAuthDecoder {
    static final List<String> BUCKETS =
            List.of(EtcdSchema.AUTH_BUCKET, EtcdSchema.USERS_BUCKET, EtcdSchema.ROLES_BUCKET);

    /** Matches no password. Unlike an empty hash, it can be replaced by {@code user passwd}. */
    private static final byte[] UNMATCHABLE_HASH = {'!'};

    private static final Comparator<KeyRange> BY_SPAN =
            Comparator.<KeyRange, Key>comparing(KeyRange::key).thenComparing(KeyRange::end);

    private final SortedMap<String, AuthStore.User> users = new TreeMap<>();
    private final SortedMap<String, List<Permission>> roles = new TreeMap<>();
    private boolean enabled;
    private long revision = 1;

    /** Adds a record of one of the {@link #BUCKETS}. */
    void add(String bucket, Entry entry) {
        switch (bucket) {
            case EtcdSchema.USERS_BUCKET -> addUser(entry);
            case EtcdSchema.ROLES_BUCKET -> addRole(entry);
            default -> addSetting(entry);
        }
    }

    private void addSetting(Entry entry) {
        switch (EtcdRecords.ascii(entry.key())) {
            case EtcdSchema.AUTH_ENABLED -> {
                int flag = entry.value().limit() == 1 ? entry.value().get(0) : -1;
                checkArgument(flag == 0 || flag == 1, "authEnabled is neither 0 nor 1");
                enabled = flag == 1;
            }
            case EtcdSchema.AUTH_REVISION -> {
                long stored = EtcdRecords.number(entry.value(), "the auth revision");
                checkArgument(
                        stored >= 0 && stored <= EtcdKeyIndex.REVISION_MAX,
                        "the auth revision is out of range");
                revision = Math.max(1, stored);
            }
            // Otherwise damage to the name authEnabled would disable authentication.
            default -> throw new IllegalArgumentException("the auth bucket has an unknown key");
        }
    }

    private void addUser(Entry entry) {
        User user = EtcdRecords.parse(User.parser(), entry.value(), "a user");
        String hash = "";
        if (!user.getOptions().getNoPassword()) {
            ByteString bcrypt = user.getPassword();
            hash =
                    Base64.getEncoder()
                            .encodeToString(
                                    bcrypt.isEmpty() ? UNMATCHABLE_HASH : bcrypt.toByteArray());
        }
        users.put(
                name(user.getName(), entry, "a user"),
                new AuthStore.User(hash, new TreeSet<>(user.getRolesList())));
    }

    private void addRole(Entry entry) {
        Role role = EtcdRecords.parse(Role.parser(), entry.value(), "a role");
        SortedMap<KeyRange, Permission> permissions = new TreeMap<>(BY_SPAN);
        for (io.jangada.api.authpb.Permission granted : role.getKeyPermissionList()) {
            if (granted.getKey().isEmpty()) {
                // It grants nothing in etcd, which sorts the empty key last. Here it sorts first.
                continue;
            }
            KeyRange keyRange =
                    new KeyRange(
                            EtcdRecords.key(granted.getKey()),
                            EtcdRecords.key(granted.getRangeEnd()));
            // etcd can hold two permissions for one range, and then grants both.
            permissions.merge(
                    keyRange,
                    new Permission(keyRange, type(granted)),
                    (one, other) ->
                            one.equals(other)
                                    ? one
                                    : new Permission(keyRange, Permission.Type.READWRITE));
        }
        roles.put(name(role.getName(), entry, "a role"), List.copyOf(permissions.values()));
    }

    private static Permission.Type type(io.jangada.api.authpb.Permission permission) {
        return switch (permission.getPermType()) {
            case READ -> Permission.Type.READ;
            case WRITE -> Permission.Type.WRITE;
            case READWRITE -> Permission.Type.READWRITE;
            case UNRECOGNIZED ->
                    throw new IllegalArgumentException(
                            "a role has the unknown permission type "
                                    + permission.getPermTypeValue());
        };
    }

    private static String name(ByteString name, Entry entry, String owner) {
        checkArgument(
                name.asReadOnlyByteBuffer().equals(entry.key()), "%s is under another name", owner);
        checkArgument(name.isValidUtf8(), "the name of %s is not UTF-8: delete it in etcd", owner);
        return name.toStringUtf8();
    }

    AuthStore.State state() {
        return new AuthStore.State(enabled, revision, users, roles);
    }
}

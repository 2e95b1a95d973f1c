package io.jangada.standby.source;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Permission;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Hashes what etcd lists of its users and roles, which is all but the passwords. */
final class AuthDigest {

    private static final Comparator<KeyRange> ORDER =
            Comparator.comparing(KeyRange::key).thenComparing(KeyRange::end);

    private AuthDigest() {}

    static String of(AuthStore.State auth) {
        Hasher hash = Hashing.sha256().newHasher();
        hash.putBoolean(auth.enabled()).putInt(auth.users().size());
        auth.users()
                .forEach((name, user) -> {
                    add(name, hash).putInt(user.roles().size());
                    user.roles().forEach(role -> add(role, hash));
                });
        auth.permissions()
                .forEach((role, granted) -> {
                    // The role root permits everything, whatever etcd lists for it.
                    if (!role.equals(AuthStore.ROOT)) {
                        add(granted, add(role, hash));
                    }
                });
        return hash.hash().toString();
    }

    /** As in a converted snapshot, a range has one type, and an empty key grants nothing. */
    private static void add(List<Permission> granted, Hasher hash) {
        SortedMap<KeyRange, Permission.Type> types = new TreeMap<>(ORDER);
        for (Permission permission : granted) {
            if (!permission.keyRange().key().isEmpty()) {
                types.merge(
                        permission.keyRange(),
                        permission.type(),
                        (one, other) -> one == other ? one : Permission.Type.READWRITE);
            }
        }
        hash.putInt(types.size());
        types.forEach((keyRange, type) -> {
            add(type.name(), hash);
            for (Key bound : List.of(keyRange.key(), keyRange.end())) {
                hash.putInt(bound.size()).putBytes(bound.buffer());
            }
        });
    }

    private static Hasher add(String text, Hasher hash) {
        return hash.putInt(text.length()).putString(text, StandardCharsets.UTF_8);
    }
}

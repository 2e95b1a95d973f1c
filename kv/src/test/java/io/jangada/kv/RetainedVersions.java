package io.jangada.kv;

import io.jangada.kv.internal.mvcc.KeyVersion;
import io.jangada.kv.internal.mvcc.KeyVersions;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.VersionReader;

import java.util.ArrayList;
import java.util.List;

/** Lists the versions that a store really keeps in memory, independently of its own accounting. */
final class RetainedVersions {

    private RetainedVersions() {}

    /** Every version of every key, deletions too, oldest first. */
    static List<KeyValue> versions(Store store) {
        List<KeyValue> versions = new ArrayList<>();
        try (RevisionPin pin = store.history().pin()) {
            VersionReader reader = pin.view().versions();
            for (KeyVersions history : reader.in(Span.from(Key.EMPTY))) {
                int first = versions.size();
                KeyVersion version = history.at(Long.MAX_VALUE);
                while (version != null) {
                    versions.add(first, reader.load(version));
                    version = history.at(version.modRevision() - 1);
                }
            }
        }
        return versions;
    }

    static long bytes(Store store) {
        return 256L * store.leases().size()
                + versions(store).stream()
                        .mapToLong(kv -> 256 + kv.key().size() + kv.value().size())
                        .sum();
    }
}

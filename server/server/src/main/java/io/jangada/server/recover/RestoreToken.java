package io.jangada.server.recover;

import io.jangada.kv.History;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Derives the {@code --initial-cluster-token} of a restore from what the hosts share, so that hosts
 * that recover one by one form one cluster.
 */
public final class RestoreToken {
    private RestoreToken() {}

    /**
     * The old cluster's ID counts only if that cluster has a history that the backup lacks. A host
     * without a directory thus agrees with the others, and a second recovery from one backup keeps
     * out the directories of the first.
     *
     * @param replaced the directory that the restore replaces, or null
     */
    public static String of(Copy backup, @Nullable Copy replaced) {
        long oldCluster =
                replaced != null
                                && replaced.contents() != null
                                && !backup.histories().all().containsAll(replaced.histories().all())
                        ? replaced.clusterId()
                        : 0;
        History history = backup.histories().current();
        String shared =
                "%x %x %x %x"
                        .formatted(
                                oldCluster,
                                history == null ? 0 : history.id(),
                                backup.revision(),
                                backup.authRevision());
        return "recovered-%016x"
                .formatted(
                        UUID.nameUUIDFromBytes(shared.getBytes(StandardCharsets.US_ASCII))
                                .getMostSignificantBits());
    }
}

package io.jangada.backup.etcdfile;

import io.jangada.backup.BackupStream;

/**
 * The buckets and keys of etcd's database, versions 3.4 to 3.7. Names are ASCII, and numbers are 8
 * bytes, big-endian.
 */
public final class EtcdSchema {
    /** The storage version of etcd that backups and the status of a member report. */
    public static final String REPORTED_VERSION = "3.6.0";

    /** Keys are {@code etcdserverpb.AlarmMember} messages, and values are empty. */
    public static final String ALARM_BUCKET = "alarm";

    /** Holds {@link #AUTH_ENABLED} and {@link #AUTH_REVISION}. */
    public static final String AUTH_BUCKET = "auth";

    /** From a role's name to its {@code authpb.Role}. */
    public static final String ROLES_BUCKET = "authRoles";

    /** From a user's name to its {@code authpb.User}. */
    public static final String USERS_BUCKET = "authUsers";

    /** Holds the cluster version of etcd. */
    public static final String CLUSTER_BUCKET = "cluster";

    /** Holds {@link #HISTORIES}, if the store has any. etcd keeps the bucket, and ignores it. */
    public static final String JANGADA_BUCKET = "jangada";

    /** From a {@link RevisionKey} to a {@code mvccpb.KeyValue}; a tombstone's has only the key. */
    public static final String KEY_BUCKET = "key";

    /** From a lease ID to its {@code leasepb.Lease}. */
    public static final String LEASE_BUCKET = "lease";

    /** From a member ID in hexadecimal to the member as JSON. */
    public static final String MEMBERS_BUCKET = "members";

    public static final String REMOVED_MEMBERS_BUCKET = "members_removed";

    /** Holds the compaction revisions, the applied index and the storage version. */
    public static final String META_BUCKET = "meta";

    /** One byte, 1 if authentication is enabled. */
    public static final String AUTH_ENABLED = "authEnabled";

    /** A number that every change of users or roles increments. */
    public static final String AUTH_REVISION = "authRevision";

    /** The store's histories, in their own encoding. */
    public static final String HISTORIES = "histories";

    /** The index of the last applied log entry. */
    public static final String CONSISTENT_INDEX = "consistent_index";

    /** The {@link RevisionKey} of the last compaction that was requested. */
    public static final String SCHEDULED_COMPACTION = "scheduledCompactRev";

    /** The {@link RevisionKey} of the last compaction whose records have all been deleted. */
    public static final String FINISHED_COMPACTION = "finishedCompactRev";

    /** Text such as "3.6.0". Absent before etcd 3.6. */
    public static final String STORAGE_VERSION = "storageVersion";

    /** The size of a database is a multiple of this. */
    static final int SECTOR_BYTES = 512;

    private EtcdSchema() {}

    /** Whether a file of this size ends with a SHA-256. etcd decides that by the size alone. */
    public static boolean hasHash(long fileBytes) {
        return fileBytes % SECTOR_BYTES == BackupStream.HASH_BYTES;
    }
}

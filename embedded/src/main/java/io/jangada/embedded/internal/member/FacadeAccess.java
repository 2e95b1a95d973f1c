package io.jangada.embedded.internal.member;

import io.jangada.embedded.BackupInfo;
import io.jangada.embedded.DirectoryReport;
import io.jangada.embedded.FailureReason;
import io.jangada.embedded.GroupReplica;
import io.jangada.embedded.HostStatus;
import io.jangada.embedded.Membership;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftNodeBuilder;
import io.jangada.embedded.RaftOutcome;
import io.jangada.embedded.internal.HostSummary;
import io.jangada.embedded.internal.backup.BackupSummary;
import io.jangada.embedded.internal.backup.NodeBackupHeader;
import io.jangada.embedded.internal.offline.VerifiedDirectory;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Lets the internal packages use the package-private constructors and fields of the exported types,
 * which would become API if they were public. The JDK's {@code SharedSecrets} works the same way.
 * Thread-safe.
 */
public abstract class FacadeAccess {
    private static volatile @Nullable FacadeAccess installed;

    protected FacadeAccess() {}

    /** Called once, when the class {@link RaftException} is initialized. */
    public static void install(FacadeAccess access) {
        installed = access;
    }

    public static FacadeAccess get() {
        if (installed == null) {
            try {
                MethodHandles.lookup().ensureInitialized(RaftException.class);
            } catch (IllegalAccessException impossible) {
                throw new LinkageError("RaftException is not public", impossible);
            }
        }
        return Objects.requireNonNull(installed);
    }

    public abstract RaftException newException(
            FailureReason reason,
            String message,
            boolean mayHaveTakenEffect,
            @Nullable Throwable cause);

    public abstract <R> RaftOutcome<R> newApplied(
            long index, @Nullable R result, @Nullable Bytes summary, boolean repeated);

    public abstract Membership newMembership(Members members);

    public abstract BackupInfo newBackupInfo(BackupSummary<NodeBackupHeader> summary);

    public abstract DirectoryReport newDirectoryReport(
            VerifiedDirectory verified, boolean snapshotLoaded);

    public abstract GroupReplica newGroupReplica(long group, long memberId, Path directory);

    public abstract HostStatus newHostStatus(HostSummary summary);

    public abstract <R> RunningMember<R> memberOf(RaftNode<R> node);

    public abstract <R> ReplicaBuilder<R> replicaBuilderOf(RaftNodeBuilder<R> builder);
}

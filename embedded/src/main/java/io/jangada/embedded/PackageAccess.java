package io.jangada.embedded;

import io.jangada.embedded.internal.HostSummary;
import io.jangada.embedded.internal.backup.BackupSummary;
import io.jangada.embedded.internal.backup.NodeBackupHeader;
import io.jangada.embedded.internal.member.FacadeAccess;
import io.jangada.embedded.internal.member.ReplicaBuilder;
import io.jangada.embedded.internal.member.RunningMember;
import io.jangada.embedded.internal.offline.VerifiedDirectory;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/** The one implementation of {@link FacadeAccess}. */
final class PackageAccess extends FacadeAccess {
    @Override
    public RaftException newException(
            FailureReason reason,
            String message,
            boolean mayHaveTakenEffect,
            @Nullable Throwable cause) {
        return new RaftException(reason, message, mayHaveTakenEffect, cause);
    }

    @Override
    public <R> RaftOutcome<R> newApplied(
            long index, @Nullable R result, @Nullable Bytes summary, boolean repeated) {
        return new RaftOutcome.Applied<>(index, result, summary, repeated);
    }

    @Override
    public Membership newMembership(Members members) {
        return new Membership(members);
    }

    @Override
    public BackupInfo newBackupInfo(BackupSummary<NodeBackupHeader> summary) {
        return new BackupInfo(summary);
    }

    @Override
    public DirectoryReport newDirectoryReport(VerifiedDirectory verified, boolean snapshotLoaded) {
        return new DirectoryReport(verified, snapshotLoaded);
    }

    @Override
    public GroupReplica newGroupReplica(long group, long memberId, Path directory) {
        return new GroupReplica(group, memberId, directory);
    }

    @Override
    public HostStatus newHostStatus(HostSummary summary) {
        return new HostStatus(summary);
    }

    @Override
    public <R> RunningMember<R> memberOf(RaftNode<R> node) {
        return node.member;
    }

    @Override
    public <R> ReplicaBuilder<R> replicaBuilderOf(RaftNodeBuilder<R> builder) {
        return builder.asReplicaBuilder();
    }
}

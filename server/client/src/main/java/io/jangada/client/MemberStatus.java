package io.jangada.client;

import java.util.List;

/**
 * The status that one member reports about itself. Sizes are in bytes, and 0 if not reported. IDs
 * are unsigned; {@code leader} is 0 if the member knows no leader.
 */
public record MemberStatus(
        Result.Header header,
        String version,
        String storageVersion,
        long dbSize,
        long dbSizeInUse,
        long dbSizeQuota,
        long leader,
        boolean learner,
        long raftIndex,
        long raftTerm,
        long raftAppliedIndex,
        List<String> errors,
        boolean downgradeInfo,
        boolean downgradeEnabled,
        String downgradeTargetVersion) {

    public MemberStatus {
        errors = List.copyOf(errors);
    }
}

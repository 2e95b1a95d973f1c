package io.jangada.node;

/**
 * Monitoring figures of a member. The counters start at 0 when the member starts.
 *
 * @param proposalsPending this member's proposals that wait for their result
 * @param proposalsFailed proposals that expired, or were rejected because too many were pending
 * @param leaderChanges how often a different leader became known
 * @param duplicatesDropped forwarded commands that were dropped as duplicates or as out of order
 * @param framesDropped frames from peers that were dropped because the inbox was full
 * @param journalBytes the size of the write-ahead log on disk
 * @param snapshotReceived the bytes received of the snapshot that is being downloaded
 * @param snapshotExpected the size of that snapshot in bytes, or 0 if there is no download
 * @param snapshotsRestored how many snapshots from peers were restored
 * @param snapshotsDamaged how many of this member's snapshots were found corrupt
 */
public record Stats(
        int proposalsPending,
        long proposalsFailed,
        long leaderChanges,
        long duplicatesDropped,
        long framesDropped,
        long journalBytes,
        long snapshotReceived,
        long snapshotExpected,
        long snapshotsRestored,
        long snapshotsDamaged) {}

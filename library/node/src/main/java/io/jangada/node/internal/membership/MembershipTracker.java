package io.jangada.node.internal.membership;

import io.jangada.node.internal.context.MemberContext;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import java.util.function.Consumer;

/**
 * Tracks the cluster configuration. It reports the members to the transport, and notifies the
 * embedder when this member has been removed. Owned by the driver.
 */
public final class MembershipTracker {
    private final MemberContext<?> context;
    private final RemovedMemberGuard removedMembers;
    private final Consumer<Members> onCommitted;

    private Members committed = Members.NONE;
    private Members latest = Members.NONE;
    private long committedAtStart;
    private long reportedIndex = -1;
    private boolean reportedSettled;
    private boolean settled;
    private boolean wasMember;
    private boolean removed;
    private long removedAtNanos;
    private boolean removalReported;

    /** {@code onCommitted} receives each configuration that this member sees committed. */
    MembershipTracker(
            MemberContext<?> context,
            RemovedMemberGuard removedMembers,
            Consumer<Members> onCommitted) {
        this.context = context;
        this.removedMembers = removedMembers;
        this.onCommitted = onCommitted;
    }

    /** Called when a new configuration takes effect. */
    public void onReconfigured() {
        settled = false;
    }

    /** Whether a configuration has yet to commit, or this member's removal to be reported. */
    boolean isChanging() {
        return !settled || removed;
    }

    /** Precedes the first update. The disk shows the log to be committed up to {@code known}. */
    public void start(Raft raft, long known) {
        committedAtStart = lastCommittedConfiguration(raft, known);
        replayConfigurations(raft);
    }

    /** Called at each review of the driver. */
    public void update(Raft raft, long commitIndex, long now) {
        long index = Math.max(commitIndex, committedAtStart);
        if (!settled) {
            // Without its snapshot the core falls back on the configuration that the member was
            // created with. That one is only known to have been in effect at index 0.
            boolean snapshotLost = commitIndex < raft.status().snapshotIndex();
            index = snapshotLost ? 0 : index;
            publish(raft.members(snapshotLost ? commitIndex : index), index, raft.members(), now);
            settled = !snapshotLost && committed.equals(latest);
        }
        if (index != reportedIndex || settled != reportedSettled) {
            reportedIndex = index;
            reportedSettled = settled;
            context.transport().committed(index, settled);
        }
        removedMembers.update();
        // The delay lets the last messages of this member leave.
        if (removed && now - removedAtNanos >= context.config().core().heartbeat()) {
            reportRemoval("this member was removed from the cluster");
        }
    }

    /**
     * Returns the index of the last configuration entry after the core's commit index that is
     * certainly committed, or 0. All but the last one are, since a leader appends a configuration
     * only when the previous one is committed (Raft thesis §4.1). A member learns of its own
     * removal from a peer, for which it must still count as a member.
     */
    private long lastCommittedConfiguration(Raft raft, long known) {
        Status status = raft.status();
        boolean hasSuccessor = false;
        for (long index = status.durableIndex(); index > status.commitIndex(); index--) {
            if (!raft.members(index).equals(raft.members(index - 1))) {
                boolean stays = raft.members(index).all().contains(context.config().self());
                if (hasSuccessor || (index <= known && stays)) {
                    return index;
                }
                hasSuccessor = true;
            }
        }
        return 0;
    }

    /** Shows the guard the configurations that the log proves to be committed. */
    private void replayConfigurations(Raft raft) {
        Members previous = Members.NONE;
        for (long index = raft.status().commitIndex(); index < committedAtStart; index++) {
            if (!raft.members(index).equals(previous)) {
                previous = raft.members(index);
                removedMembers.onCommitted(previous);
            }
        }
    }

    private void publish(Members next, long index, Members newest, long now) {
        if (!next.equals(committed) || !newest.equals(latest)) {
            context.transport().members(next, index, newest);
        }
        if (!next.equals(committed)) {
            committed = next;
            removedMembers.onCommitted(next);
            onCommitted.accept(next);
        }
        latest = newest;
        boolean member = next.all().contains(context.config().self());
        if (wasMember && !member && !removed) {
            removedAtNanos = now;
        }
        removed = wasMember && !member;
        wasMember |= member;
    }

    /** The latest configuration that is known to be committed. */
    public Members committed() {
        return committed;
    }

    /** Called when a peer reports that this member was removed. */
    public void onRemovalReported(ServerId by) {
        reportRemoval("this member was removed from the cluster, as reported by member " + by);
    }

    private void reportRemoval(String why) {
        if (!removalReported) {
            removalReported = true;
            context.stop().removed(why);
        }
    }
}

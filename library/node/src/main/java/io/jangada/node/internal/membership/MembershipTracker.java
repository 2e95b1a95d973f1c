package io.jangada.node.internal.membership;

import io.jangada.node.internal.apply.RemovedMembers;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks the cluster configuration and its removed ids. It reports the members to the transport,
 * and notifies the embedder when this member has been removed. Owned by the driver.
 */
public final class MembershipTracker {
    private final MemberContext<?> context;
    private final Consumer<Members> onCommitted;

    /**
     * The removals in the committed configurations since the start. The applied state is not
     * enough, because a restarted member applies its log only once there is a leader.
     */
    private volatile RemovedMembers observed = RemovedMembers.NONE;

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
    MembershipTracker(MemberContext<?> context, Consumer<Members> onCommitted) {
        this.context = context;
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

    /**
     * Finds the configurations after the core's commit index that are certainly committed. All but
     * the last one are, since a leader appends one only when the previous one is committed (Raft
     * thesis §4.1). Precedes the first update.
     *
     * @param known the index up to which the disk shows the log to be committed
     */
    public void start(Raft raft, long known) {
        Status status = raft.status();
        long last = 0;
        for (long index = status.commitIndex() + 1; index <= status.durableIndex(); index++) {
            if (!raft.members(index).equals(raft.members(index - 1))) {
                markCommittedAtStart(raft, last);
                last = index;
            }
        }
        // A member learns of its own removal from a peer, and must count as a member until then.
        if (last <= known && raft.members().all().contains(context.config().self())) {
            markCommittedAtStart(raft, last);
        }
    }

    private void markCommittedAtStart(Raft raft, long index) {
        if (index > 0) {
            observe(raft.members(index - 1));
            committedAtStart = index;
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the driver changes it.
    private void observe(Members configuration) {
        observed = observed.after(configuration.all());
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
        // The delay lets the last messages of this member leave.
        if (removed && now - removedAtNanos >= context.config().core().heartbeat()) {
            reportRemoval("this member was removed from the cluster");
        }
    }

    /** Whether a committed configuration has removed {@code id}. Any thread. */
    boolean isRemoved(ServerId id) {
        return isRemoved(id, observed.ids());
    }

    /** Whether {@code id} was removed, at the latest by the change to {@code current}. */
    boolean isRemoved(ServerId id, Members current) {
        return isRemoved(id, observed.after(current.all()).ids());
    }

    private boolean isRemoved(ServerId id, Set<ServerId> recent) {
        Set<ServerId> applied = context.applier().state().removedMembers().ids();
        return recent.contains(id) || applied.contains(id);
    }

    private void publish(Members next, long index, Members newest, long now) {
        if (!next.equals(committed) || !newest.equals(latest)) {
            context.transport().members(next, index, newest);
        }
        if (!next.equals(committed)) {
            committed = next;
            observe(next);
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

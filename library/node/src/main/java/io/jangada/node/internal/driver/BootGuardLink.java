package io.jangada.node.internal.driver;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.advice.Advice;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.boot.FoundingGuard;
import io.jangada.node.internal.protocol.admission.Admission;
import io.jangada.node.internal.protocol.admission.BootState;
import io.jangada.node.internal.protocol.admission.Divergence;
import io.jangada.raft.Members;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;

/**
 * Tells the {@link BootGuard} about the log and the configuration, and reads its verdict for the
 * protocol. Owned by the driver.
 */
final class BootGuardLink {
    private final BootGuard guard;
    private final Raft raft;
    private @Nullable Members committed;

    /** The state that the last admission was derived from. */
    private BootState admitted;

    BootGuardLink(BootGuard guard, Raft raft, Runnable wakeDriver) {
        this.guard = guard;
        this.raft = raft;
        this.admitted = guard.state();
        guard.onDiskFailure(wakeDriver);
        onReconfigured(raft.members());
        update(raft.status());
    }

    /** Whether a member with a log may have another admission than before, or has to stop. */
    @SuppressWarnings("ReferenceEquality")
    boolean hasChanged() {
        return guard.state() != admitted || guard.diskFailure() != null;
    }

    Admission admission() {
        admitted = guard.state();
        FoundingGuard founding = guard.founding();
        Admission.Founding stage =
                founding.isSilent()
                        ? Admission.Founding.SILENT
                        : founding.mayFound()
                                ? Admission.Founding.OPEN
                                : Admission.Founding.JOIN_ONLY;
        return new Admission(isRefused(), guard.catchUpPosition(), stage);
    }

    /** Whether this member's directory is refused, or has diverged. Any thread. */
    boolean isRefused() {
        return guard.isRefused() || guard.divergence() != null;
    }

    Advice advice() {
        return new Advice(guard.wording());
    }

    /** The failure of a write of the guard, which stops the member; null if there was none. */
    @Nullable UncheckedIOException diskFailure() {
        return guard.diskFailure();
    }

    /** Records that the leader has found acknowledged entries missing. May wait for the disk. */
    void onEntriesLost() {
        guard.onEntriesLost();
    }

    /** Records that a leader lacks committed entries. May wait for the disk. */
    void onDiverged(Divergence divergence) {
        try {
            guard.onDiverged(divergence);
        } catch (UncheckedIOException ignored) {
            // The driver finds it in diskFailure, and stops the member.
        }
    }

    /** Called when a configuration takes effect, before its entry is sent to any follower. */
    void onReconfigured(Members latest) {
        guard.updateLatest(latest);
    }

    /** Called at each review of the driver. */
    void update(Status status) {
        guard.updateStatus(status.lastLogIndex() == 0, status.role() == Standing.LEADER);
        guard.updateLeaderKnown(status.leader() != null);
        try {
            guard.retryWriteIfDue();
        } catch (UncheckedIOException ignored) {
            // The driver finds it in diskFailure, and stops the member.
        }
        long index = status.commitIndex();
        if (index >= status.snapshotIndex()) { // otherwise the snapshot is lost
            Members members = raft.members(index);
            if (!members.equals(committed)) {
                committed = members;
                guard.updateCommitted(members, new LogPosition(index, raft.term(index)));
            }
        }
    }
}

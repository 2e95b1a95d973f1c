package io.jangada.node.internal.repair;

import io.jangada.node.internal.apply.Applier;
import io.jangada.node.internal.apply.CommitDispatcher;
import io.jangada.node.internal.apply.MachineDamage;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.repair.StateReplacement.Stage;
import io.jangada.node.internal.snapshot.SnapshotWorker;
import io.jangada.raft.Raft;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import java.lang.System.Logger.Level;

/**
 * Carries out what {@link StateReplacement} decides about a damaged state machine. Owned by the
 * driver.
 */
final class StateRepairer {
    private static final System.Logger LOG = System.getLogger(StateRepairer.class.getName());

    private static final long WARNING_INTERVAL_NANOS = 60_000_000_000L;

    private final Raft raft;
    private final Applier<?> applier;
    private final MachineDamage damage;
    private final CommitDispatcher<?> dispatcher;
    private final SnapshotWorker worker;
    private final RepairPeers peers;
    private final Runnable proposeEmptyEntry;
    private final SnapshotRequester requester;
    private final RepairTurnExchange turns;
    private final PatchRequester patches;
    private final StateReplacement replacement;
    private final long timeoutNanos;

    /** The index that a peer's snapshot must include to show that the peer is intact; or 0. */
    private long probeIndex;

    private long diskFullDownloads;
    private long nextProposalNanos;
    private long nextWarningNanos;
    private boolean warnedOfHalt;

    StateRepairer(
            MemberContext<?> member,
            Raft raft,
            CommitDispatcher<?> dispatcher,
            RepairPeers peers,
            SnapshotRequester requester,
            RepairTurnExchange turns,
            Runnable proposeEmptyEntry) {
        long electionTimeoutNanos = member.electionTimeoutNanos();
        this.raft = raft;
        this.applier = member.applier();
        this.damage = applier.damage();
        this.dispatcher = dispatcher;
        this.worker = member.snapshotWorker();
        this.peers = peers;
        this.proposeEmptyEntry = proposeEmptyEntry;
        this.requester = requester;
        this.turns = turns;
        this.patches = new PatchRequester(applier.patches(), peers, electionTimeoutNanos);
        this.timeoutNanos = electionTimeoutNanos;
        this.replacement = new StateReplacement(electionTimeoutNanos);
    }

    /** Returns the index that a snapshot to download must include, or 0 to download none. */
    long update(long now) {
        // Read first: a restore clears the damage before it ends.
        boolean restoring = applier.hasPendingRestore();
        String found = damage.description();
        Stage before = replacement.stage();
        if (found == null && before == Stage.INTACT) {
            return 0;
        }
        Status status = raft.status();
        long diskFullBefore = diskFullDownloads;
        diskFullDownloads = worker.diskFullDownloads();
        boolean outOfSpace = diskFullDownloads > diskFullBefore;
        replacement.update(
                new StateReplacement.Facts(
                        found != null,
                        damage.isHalted(),
                        restoring,
                        !damage.isHalted() && !restoring && patches.update(now),
                        status.role() == Standing.LEADER,
                        turns.hasTurn(),
                        requester.source(),
                        worker.downloadProgress().bytes(),
                        outOfSpace),
                now);
        Stage stage = replacement.stage();
        if (stage != before) {
            onStageChanged(before, stage, outOfSpace, now);
        }
        if (found != null) {
            warnIfDue(found, now);
        }
        if (stage == Stage.INTACT || stage == Stage.PATCHING || stage == Stage.BACKING_OFF) {
            turns.release();
        } else {
            turns.request(status, !isOutOfService(), now);
        }
        dispatcher.setHeld(stage == Stage.DOWNLOADING);
        return requestSnapshot(stage, status, now);
    }

    private long requestSnapshot(Stage stage, Status status, long now) {
        if (stage != Stage.SEEKING_SOURCE
                && stage != Stage.DRAINING
                && stage != Stage.DOWNLOADING) {
            requester.probe(0);
            return 0;
        }
        long stored = applier.stored().index();
        long ahead =
                Math.max(Math.max(dispatcher.dispatchedIndex(), status.snapshotIndex()), stored)
                        + 1;
        probeIndex = probeIndex == 0 ? ahead : probeIndex;
        requester.probe(probeIndex <= status.commitIndex() ? probeIndex : 0);
        long wanted = stage == Stage.DOWNLOADING ? ahead : probeIndex;
        // In an idle cluster no peer would get ahead of this member.
        if (status.lastLogIndex() < wanted
                && now - nextProposalNanos >= 0
                && status.leader() != null
                && !peers.capable().isEmpty()) {
            nextProposalNanos = now + timeoutNanos / 2;
            proposeEmptyEntry.run();
        }
        return stage == Stage.DOWNLOADING && ahead <= status.commitIndex() ? ahead : 0;
    }

    private void onStageChanged(Stage before, Stage stage, boolean outOfSpace, long now) {
        nextProposalNanos = now;
        if (before == Stage.INTACT) {
            nextWarningNanos = now;
        }
        if (before == Stage.INTACT || before == Stage.DOWNLOADING) {
            probeIndex = 0;
        }
        if (stage == Stage.DRAINING) {
            LOG.log(
                    Level.INFO,
                    "another member has an intact state; refusing requests until its snapshot has"
                            + " replaced the damaged state");
        } else if (stage == Stage.INTACT) {
            LOG.log(Level.INFO, "the damaged state was replaced");
        } else if (stage == Stage.BACKING_OFF && before == Stage.DOWNLOADING) {
            LOG.log(
                    Level.WARNING,
                    (outOfSpace
                                    ? "the disk has no room for the snapshot"
                                    : "the snapshot did not arrive")
                            + "; serving from the damaged state until the next attempt");
        }
    }

    private void warnIfDue(String found, long now) {
        boolean halted = damage.isHalted();
        if (now - nextWarningNanos < 0 && halted == warnedOfHalt) {
            return;
        }
        nextWarningNanos = now + WARNING_INTERVAL_NANOS;
        warnedOfHalt = halted;
        LOG.log(
                Level.ERROR,
                found
                        + (halted
                                ? "; this member cannot apply the entries after index "
                                        + applier.lastApplied()
                                : "; this member keeps serving what is intact")
                        + (peers.others().isEmpty()
                                ? "; no other member can replace it, so restore a backup"
                                        + (halted
                                                ? ""
                                                : ", or overwrite the unreadable data and compact"
                                                        + " its history")
                                : ", and asks the other members for an intact copy")
                        + ". Check this member's disk");
    }

    /** Whether the state machine has reported damage. Any thread. */
    boolean isDamaged() {
        return damage.description() != null;
    }

    /** Whether the member cannot apply its next entry. Any thread. */
    boolean isHalted() {
        return damage.isHalted();
    }

    /** Whether the member refuses requests because of the damage. Any thread. */
    boolean isOutOfService() {
        return replacement.stage() == Stage.DRAINING || isPaused();
    }

    /** Whether the member applies no entries because of the damage. Any thread. */
    boolean isPaused() {
        Stage stage = replacement.stage();
        return stage == Stage.DOWNLOADING || stage == Stage.RESTORING;
    }
}

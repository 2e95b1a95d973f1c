package io.jangada.simtools.backup;

import static io.jangada.sim.internal.check.ViolationError.require;

import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.spool.ChangeSpool;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.upload.BackupStatus;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Draws what happens to a cluster: the faults of its machines, and the procedures of the manual.
 */
final class BackupOperator {
    private static final int SETTLE_SECONDS_MAX = 1000;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** Each is longer than a run, so the oracle can tell a wrong time from a true one. */
    private static final List<Long> CLOCK_ERRORS =
            List.of(DAY_MILLIS, -DAY_MILLIS, 30 * DAY_MILLIS, -30 * DAY_MILLIS);

    enum Accident {
        KILL,
        POWER_CUT,
        POWER_CUT_OF_ALL,
        STOP,
        ISOLATION,
        ELECTION,
        SNAPSHOT,
        FULL_DISK,
        BURST,
        CLOCK_STEP,
        TARGET_DOWN,
        TARGET_FLAKY,
        EMPTY_LISTINGS,
        WRONG_KEY,
        DAMAGED_FILE
    }

    enum Procedure {
        STOP_ALL,
        REPLACE_ALL,
        LOST_VOLUME,
        REPAIR,
        LOST_LOG_END,
        ROLLBACK,
        RESTORE,
        FORCE_NEW_CLUSTER
    }

    private final BackupCluster cluster;
    private final MemoryTarget target;
    private final Choice choice;
    private final BackupOracle oracle;
    private final Consumer<Enum<?>> onEvent;

    /** Each run leaves some out, so that the others are not always hidden by them. */
    private final Set<Accident> enabled = EnumSet.noneOf(Accident.class);

    BackupOperator(BackupCluster cluster, BackupOracle oracle, Consumer<Enum<?>> onEvent) {
        this.cluster = cluster;
        this.target = cluster.target;
        this.choice = cluster.choice;
        this.oracle = oracle;
        this.onEvent = onEvent;
        Stream.of(Accident.values())
                .filter(each -> cluster.choice.happens(0.6))
                .forEach(enabled::add);
    }

    private <T> T any(List<T> all) {
        return all.get(choice.below(all.size()));
    }

    void runWithAccidents(int seconds) {
        for (int i = 0; i < seconds; i++) {
            write(choice.below(3));
            BackupMember member = any(cluster.members);
            Accident accident = any(List.of(Accident.values()));
            if (choice.happens(0.3) && member.isUp && enabled.contains(accident)) {
                onEvent.accept(accident);
                inject(accident, member);
            } else if (choice.happens(0.3)) {
                recover(member);
            } else if (choice.happens(0.2)) {
                target.heal();
            }
            cluster.tick();
            cluster.members.stream()
                    .filter(each -> choice.happens(0.6))
                    .forEach(BackupMember::runJobs);
        }
    }

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            cluster.commitRandom();
        }
    }

    private void inject(Accident accident, BackupMember member) {
        switch (accident) {
            case KILL -> member.kill();
            case POWER_CUT -> cutPower(member);
            case POWER_CUT_OF_ALL -> cluster.members.forEach(this::cutPower);
            case STOP -> member.stop();
            case ISOLATION -> {
                member.isIsolated = true;
                cluster.leader = member.isLeader() ? null : cluster.leader;
            }
            case ELECTION -> cluster.elect(member);
            case SNAPSHOT -> member.installSnapshot();
            case FULL_DISK -> member.disk.isFull = true;
            case BURST -> write(40);
            case CLOCK_STEP -> {
                member.clockErrorMillis = any(CLOCK_ERRORS);
                if (choice.happens(0.5)) {
                    member.kill(); // It boots with that clock, and so sees no step.
                }
            }
            case TARGET_DOWN -> target.fails = name -> true;
            case TARGET_FLAKY -> target.fails = name -> choice.happens(0.2);
            case EMPTY_LISTINGS -> target.listsNothing = true;
            case WRONG_KEY -> target.refusesReads = true;
            case DAMAGED_FILE -> {
                List<String> names = target.names(any(List.of(".db", ".log", ".hash")));
                if (!names.isEmpty()) {
                    target.damage(
                            choice.happens(0.5) ? names.getLast() : any(names),
                            choice.below(1 << 20));
                }
            }
        }
    }

    private void cutPower(BackupMember member) {
        member.kill();
        member.disk.cutPower(choice);
    }

    private void recover(BackupMember member) {
        member.isIsolated = member.disk.isFull = false;
        member.clockErrorMillis = choice.happens(0.4) ? 0 : member.clockErrorMillis;
        if (!member.isUp) {
            member.restart(choice.below(20));
        }
        if (cluster.leader == null) {
            cluster.elect(member);
        }
    }

    /** Ends the faults except wrong clocks, and waits until the leader reports nothing unsaved. */
    BackupMember settle() {
        target.heal();
        cluster.members.forEach(this::recover);
        BackupMember leader = Objects.requireNonNull(cluster.leader);
        cluster.run(11); // A spool takes up its work ten seconds after a full disk.
        write(1);
        for (int second = 0; second < SETTLE_SECONDS_MAX; second++) {
            cluster.run(1);
            BackupStatus status = leader.uploader.status();
            if (status.newest() != null && status.unsavedEntries() == 0) {
                return leader;
            }
        }
        throw new ViolationError("BK5", "the backup stays behind: " + leader.uploader.status());
    }

    /** BK8: an operator runs {@code backup now} at any member, sometimes just after damage. */
    private void save() throws IOException {
        BackupMember member = any(cluster.members);
        if (enabled.contains(Accident.DAMAGED_FILE)) {
            inject(Accident.DAMAGED_FILE, member);
        }
        long index = member.applied;
        var request = member.uploader.save();
        for (int second = 0; second < SETTLE_SECONDS_MAX && !request.isDone(); second++) {
            cluster.run(1);
        }
        if (request.state() == Future.State.SUCCESS) {
            oracle.checkSaved(request.resultNow(), index);
        } else {
            require(
                    !member.isLeader(),
                    "BK8",
                    "the leader does not save: " + member.uploader.status());
            request.cancel(false);
        }
    }

    void runProcedure() throws IOException {
        Procedure procedure = any(List.of(Procedure.values()));
        boolean isCurrent = procedure == Procedure.STOP_ALL || choice.happens(0.4);
        if (isCurrent) {
            settle();
            save();
            oracle.checkRestores(oracle.timelineOf(cluster.log));
        } else {
            cluster.members.forEach(this::recover);
            cluster.run(1);
        }
        BackupMember leader = Objects.requireNonNull(cluster.leader);
        onEvent.accept(procedure);
        switch (procedure) {
            case STOP_ALL -> stopAll(leader);
            case REPLACE_ALL -> replace(List.copyOf(cluster.members), 1 + choice.below(3));
            case LOST_VOLUME -> replace(List.of(any(cluster.members)), 1);
            case REPAIR -> repair(leader);
            case LOST_LOG_END -> {
                keepOnly(leader);
                rewriteUnannounced(isCurrent, /* rollsSpoolsBack= */ false);
            }
            case ROLLBACK -> rewriteUnannounced(isCurrent, /* rollsSpoolsBack= */ true);
            case RESTORE -> {
                cluster.members.clear();
                cluster.leader = null;
                // Equal flags repeat the cluster ID.
                fork(cluster.log.clusterId, cluster.log.lastIndex() - choice.below(2));
                for (int count = 1 + choice.below(3); count > 0; count--) {
                    cluster.addMember(cluster.log.lastIndex());
                }
            }
            case FORCE_NEW_CLUSTER -> {
                cluster.members.forEach(BackupMember::kill);
                keepOnly(any(cluster.members));
                fork(choice.bits(), cluster.log.lastIndex());
            }
        }
    }

    private void repair(BackupMember member) throws IOException {
        keepOnly(member);
        cutPower(member);
        ChangeSpool.markRewritten(member.disk, cluster::now);
        fork(cluster.log.clusterId, Math.max(0, cluster.log.lastIndex() - 1 - choice.below(8)));
        if (choice.happens(0.3)) {
            return;
        }
        recover(member);
        member.disk.isFull = choice.happens(0.5);
        write(80); // A small spool then has nothing left to compare.
        if (choice.happens(0.5)) {
            replace(List.of(member), 1);
        } else {
            cluster.run(2);
            cutPower(member);
        }
    }

    private void keepOnly(BackupMember survivor) {
        cluster.members.retainAll(List.of(survivor));
    }

    private void fork(long clusterId, long index) {
        cluster.log = cluster.log.fork(clusterId, index);
        cluster.skip(Duration.ofSeconds(5));
        boolean isTargetDown = choice.happens(0.7);
        target.fails = name -> isTargetDown;
    }

    /** The leader hands over to a member that is stopping too. */
    private void stopAll(BackupMember leader) throws IOException {
        write(1 + choice.below(3));
        long acknowledged = cluster.log.lastIndex();
        cluster.elect(any(cluster.members));
        if (!leader.isLeader()) {
            leader.doWork();
        }
        cluster.leader = choice.happens(0.7) ? null : cluster.leader;
        boolean isTargetDown = choice.happens(0.2);
        target.fails = name -> isTargetDown;
        for (BackupMember member : cluster.members) {
            require(
                    member.stop() != null || !isTargetDown,
                    "BK4",
                    "a member stops silently with unsaved changes");
        }
        target.heal();
        Moment last = TimelineReport.list(oracle.timelineOf(cluster.log)).spans().getLast().last();
        require(
                isTargetDown || last.index() >= acknowledged,
                "BK4",
                "after a clean stop the backup ends at " + last);
    }

    /** Adds members with empty volumes, and then removes others. */
    private void replace(List<BackupMember> removed, int added) {
        boolean isTargetDown = choice.happens(0.7);
        target.fails = name -> isTargetDown;
        for (int i = 0; i < added; i++) {
            cluster.addMember(choice.happens(0.5) ? cluster.log.lastIndex() : 0);
            write(choice.below(3));
            cluster.run(1);
        }
        removed.forEach(BackupMember::kill);
        cluster.members.removeAll(removed);
    }

    /** The new history differs in one command only, and overtakes the old one during an outage. */
    private void rewriteUnannounced(boolean isCurrent, boolean rollsSpoolsBack) {
        cluster.members.forEach(BackupMember::kill);
        long index = cluster.log.lastIndex();
        List<MemorySpoolDisk> images =
                cluster.members.stream().map(member -> member.disk.copy()).toList();
        restartAndPut("discarded");
        cluster.members.forEach(BackupMember::kill);
        for (int i = 0; rollsSpoolsBack && i < images.size(); i++) {
            cluster.members.get(i).disk = images.get(i);
        }
        CommittedLog replaced = cluster.log;
        fork(replaced.clusterId, index);
        boolean overrunsSpools = choice.happens(0.5);
        if (!isCurrent || (rollsSpoolsBack && overrunsSpools)) {
            cluster.log.replacedUnnoticed = replaced;
        }
        restartAndPut("kept");
        if (overrunsSpools) {
            write(80);
        } else {
            settle();
        }
    }

    private void restartAndPut(String key) {
        cluster.members.forEach(member -> member.restart(0));
        cluster.elect(any(cluster.members));
        for (String each : List.of(key, "heartbeat")) {
            cluster.run(3);
            cluster.put(each, "");
            cluster.run(6);
        }
    }
}

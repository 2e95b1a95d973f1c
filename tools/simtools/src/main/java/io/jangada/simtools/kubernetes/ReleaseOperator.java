package io.jangada.simtools.kubernetes;

import static io.jangada.sim.internal.check.ViolationError.require;

import static java.util.Objects.requireNonNull;

import io.jangada.database.Database;
import io.jangada.database.StoreImage;
import io.jangada.kubernetes.MembershipState;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.SimRun;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.simtools.backup.BackupLoad;
import io.jangada.simtools.backup.StoreBytes;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What an operator and bad luck do to a {@link SimRelease}. */
public final class ReleaseOperator {
    private static final int STEPS = 12;

    private final SimRelease release;
    private final Choice choice;

    /** What the next restore begins with. */
    private StoreBytes backup;

    ReleaseOperator(SimRelease release) {
        this.release = release;
        this.choice = release.choice;
        Database first = new Database();
        first.applyWithoutResult(1, BackupLoad.put(SimVolume.WRITE_PREFIX, ""));
        this.backup = StoreBytes.of(first.snapshot());
    }

    /** Runs one seed. An odd seed has the careful operator, and an even one the reckless. */
    public static void play(SimRun run, Path scratchFile) throws IOException {
        ReleaseOperator operator = new ReleaseOperator(new SimRelease(run, scratchFile));
        if (run.seed() % 2 == 0) {
            operator.actRecklessly();
        } else {
            operator.followProcedures();
        }
    }

    /** Follows the manual. Each procedure must end with a ready cluster that has all writes. */
    private void followProcedures() throws IOException {
        scale(anyReplicas());
        release.settle();
        for (int i = 0; i < STEPS; i++) {
            disturbBackup();
            int replicas = release.api.replicas;
            switch (choice.below(10)) {
                case 0 -> stopSome();
                case 1 -> reinstall(replicas);
                case 2 -> {
                    if (replicas >= 3) {
                        anyPod().deleteVolume();
                    }
                }
                case 3 -> {
                    saveBackup();
                    restoreIntoNewRelease();
                }
                case 4 -> recoverFrom(anyPod());
                case 5 -> upgradeFromUnrecordedHistory();
                case 6 -> restartWithoutApi();
                default -> scale(anyReplicas());
            }
            release.runSeconds(choice.below(6));
            if (choice.happens(0.3)) {
                disturb();
                release.runSeconds(choice.below(10));
            }
            heal();
            release.settle();
        }
        release.backups.check();
    }

    /** Takes any step at any time. Only the safety checks apply, until a restore ends the run. */
    private void actRecklessly() throws IOException {
        restoreOrInstall();
        release.settle();
        for (int i = 0; i < STEPS; i++) {
            disturbBackup();
            switch (choice.below(14)) {
                case 0 -> stopSome();
                case 1 -> anyPod().deleteVolume();
                case 2 -> disturb();
                case 3 -> force(anyPod());
                case 4, 9, 10 -> shrinkSetBackAndGrow();
                case 5 -> saveBackup();
                case 6, 7, 8 -> {
                    release.pods.subList(0, choice.below(3)).forEach(SimPod::deleteVolume);
                    restoreOrInstall();
                }
                default -> scale(choice.below(SimRelease.PODS + 1));
            }
            release.runSeconds(choice.below(25));
            if (choice.happens(0.4)) {
                heal();
            }
        }
        heal();
        restoreIntoNewRelease();
        release.settle();
        release.backups.check();
    }

    void scale(int replicas) {
        release.trace("scale to " + replicas);
        release.api.replicas = replicas;
    }

    void reinstall(int replicas) {
        release.trace("uninstall and install");
        release.pods.forEach(SimPod::kill);
        release.api.state = new MembershipState(Map.of());
        release.installation = choice.bits();
        scale(replicas);
    }

    /**
     * Restores the backup into the empty volumes among the first {@code founders}, as the init
     * containers do.
     */
    void restore(int founders) {
        release.trace("restore for " + founders + " founders");
        for (SimPod pod : release.pods.subList(0, founders)) {
            if (pod.volume == null) {
                pod.volume =
                        new SimVolume(
                                SimVolume.founderRecord(pod.ordinal, founders, backup.hash()),
                                choice.bits(),
                                0);
                pod.volume.restore(backup);
            }
        }
    }

    void force(SimPod pod) {
        if (pod.volume != null) {
            release.trace("force a cluster on pod " + pod.ordinal);
            pod.kill();
            pod.forceNewCluster = true;
        }
    }

    private void shrinkSetBackAndGrow() throws IOException {
        SimPod pod = release.pods.getFirst();
        scale(2 + choice.below(2));
        release.runSeconds(choice.below(8));
        SimPodMember before = pod.member;
        SimDisk earlier =
                before != null && before.members().voters().size() == 1
                        ? before.volume.disk.copy()
                        : null;
        release.runSeconds(12);
        scale(1);
        release.runSeconds(10);
        SimPodMember member = pod.member;
        if (member != null && member.members().all().size() == 1) {
            if (earlier != null && member.equals(before) && choice.happens(0.7)) {
                pod.rollBack(earlier);
            } else {
                release.count("repair pod 0");
                pod.kill();
                member.volume.damageAndRepair(choice, pod::wallClock);
            }
            release.runSeconds(choice.below(15));
        }
        scale(anyReplicas());
    }

    private void restoreOrInstall() {
        reinstall(anyReplicas());
        if (choice.happens(0.5)) {
            restore(anyFounders());
        }
    }

    private void restoreIntoNewRelease() {
        release.pods.forEach(SimPod::deleteVolume);
        reinstall(anyReplicas());
        restore(anyFounders());
        release.acknowledged.clear();
        release.acknowledged.addAll(SimVolume.writesIn(backup.load()));
    }

    private void recoverFrom(SimPod survivor) {
        Set<String> surviving = Set.copyOf(requireNonNull(survivor.volume).writes);
        force(survivor);
        release.partition(choice.below(1 << SimRelease.PODS));
        release.runSeconds(choice.below(20));
        survivor.kill();
        release.runSeconds(30);
        require(
                survivor.isReady() && release.members().size() == 1,
                "RL3",
                "the forced pod does not serve alone");
        release.acknowledged.retainAll(surviving);
        release.pods.stream().filter(pod -> !pod.equals(survivor)).forEach(SimPod::deleteVolume);
        survivor.forceNewCluster = false;
        survivor.kill();
    }

    /** Leaves the ConfigMap as release 0.6.0 writes it. */
    private void upgradeFromUnrecordedHistory() {
        release.trace("upgrade");
        release.api.state = new MembershipState(Map.of("founded", "true"));
        release.pods.forEach(SimPod::kill);
    }

    private void restartWithoutApi() {
        release.runSeconds(3);
        release.trace("restart all pods while the API is down");
        release.api.isDown = true;
        release.pods.forEach(SimPod::kill);
        release.settle();
    }

    private void stopSome() {
        boolean all = choice.happens(0.3);
        for (SimPod pod : release.pods) {
            if (all || choice.happens(0.4)) {
                release.trace("stop pod " + pod.ordinal);
                pod.isHeld = true;
                switch (choice.below(3)) {
                    case 0 -> pod.kill();
                    case 1 -> pod.cutPower();
                    default -> pod.terminate();
                }
            }
        }
    }

    /** Takes a member's snapshot, or replays a moment of any timeline. */
    private void saveBackup() throws IOException {
        if (choice.happens(0.3) && !release.members().isEmpty()) {
            try (StoreImage store = release.members().getFirst().database.snapshot()) {
                backup = StoreBytes.of(store);
            }
            return;
        }
        release.backups.healTarget();
        List<StoreBytes> stores = release.backups.oracle.checkAllTimelines();
        if (!stores.isEmpty()) {
            release.count("continuous backup chosen for a restore");
            backup = stores.get(choice.below(stores.size()));
        }
    }

    /** These faults last across procedures. */
    private void disturbBackup() {
        if (choice.happens(0.3)) {
            release.backups.disturbTarget();
        } else if (choice.happens(0.4)) {
            release.backups.healTarget();
        }
        if (choice.happens(0.15)) {
            release.count("clock step");
            // Whole days, so that the oracle can tell a wrong time from a true one.
            anyPod().clockErrorMillis = Duration.ofDays(choice.below(5) - 2).toMillis();
        } else if (choice.happens(0.3)) {
            release.pods.forEach(pod -> pod.clockErrorMillis = 0);
        }
    }

    private void disturb() {
        release.partition(choice.below(1 << SimRelease.PODS));
        release.api.isDown = choice.happens(0.5);
        release.trace("API down: " + release.api.isDown);
    }

    private void heal() {
        release.trace("heal");
        release.partition(0);
        release.api.isDown = false;
        release.pods.forEach(pod -> pod.isHeld = false);
    }

    private int anyReplicas() {
        return choice.happens(0.25) ? 1 : 1 + choice.below(SimRelease.PODS);
    }

    /** Only pod 0 restores a continuous backup, and all pods restore a file. */
    private int anyFounders() {
        return choice.happens(0.5) ? 1 : release.api.replicas;
    }

    private SimPod anyPod() {
        return release.pods.get(choice.below(Math.max(1, release.api.replicas)));
    }
}

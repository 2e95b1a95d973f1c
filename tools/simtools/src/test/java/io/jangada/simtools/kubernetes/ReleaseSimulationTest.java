package io.jangada.simtools.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.sim.internal.cluster.SimRun;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.world.Coverage;
import io.jangada.simtools.Main;
import io.jangada.simtools.subsystem.Subsystem;
import io.jangada.simtools.subsystem.SubsystemRuns;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

final class ReleaseSimulationTest {
    private static final Logger MEMBER_LOG = Logger.getLogger("io.jangada");

    private final SimRelease release;
    private final ReleaseOperator operator;

    ReleaseSimulationTest(@TempDir Path folder) {
        release = new SimRelease(new SimRun(0), folder.resolve("full.db"));
        operator = new ReleaseOperator(release);
    }

    @BeforeAll
    static void silenceMembers() {
        MEMBER_LOG.setLevel(Level.OFF);
    }

    @AfterAll
    static void resetLogging() {
        MEMBER_LOG.setLevel(null);
    }

    @Test
    void seedsViolateNothing() {
        Coverage total = SubsystemRuns.pass(Subsystem.RELEASE, 3, Sampling.count(6, 200));
        assertThat(
                        List.of(
                                "power cut",
                                "clock step",
                                "target is down",
                                "hashes matched",
                                "times restored"))
                .allMatch(count -> total.of(count) > 0);
    }

    @Test
    void seedDeterminesTheRun() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        Subsystem.RELEASE.run(2, first::add);
        Subsystem.RELEASE.run(2, second::add);

        assertThat(first).isNotEmpty().isEqualTo(second);
    }

    @Test
    void commandRunsASeed() {
        assertThat(Main.run("sim", "--release", "--seed", "1")).isZero();
        assertThat(Main.run("sim", "--release", "--backup")).isOne();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void keptVolumesOutliveAReinstallationWithOneReplica(boolean restores, boolean isCutOff) {
        operator.scale(3);
        release.settle();
        release.runSeconds(10);
        List<String> original = List.copyOf(release.acknowledged);
        assertThat(original).isNotEmpty();

        release.pods.getFirst().deleteVolume();
        operator.reinstall(1);
        if (restores) {
            operator.restore(1);
        }
        release.runSeconds(10);
        release.api.isDown = isCutOff;
        release.partition(isCutOff ? 1 : 0);
        operator.scale(3);
        release.runSeconds(20);
        release.api.isDown = false;
        release.partition(0);
        release.runSeconds(10);
        assertThat(release.pods.getFirst().isReady()).isTrue();
        assertThat(release.pods.subList(1, 3))
                .allSatisfy(pod -> assertThat(pod.waitReason).contains("serves another history"));

        release.pods.getFirst().deleteVolume();
        operator.reinstall(3);
        release.acknowledged.retainAll(original);
        release.settle();
    }

    @Test
    void removedVolumeKeepsTheWritesThatTheSoleMemberHasLost() throws IOException {
        operator.scale(1);
        release.runSeconds(10);
        SimPod first = release.pods.getFirst();
        SimVolume volume = requireNonNull(first.volume);
        SimDisk earlier = volume.disk.copy();
        operator.scale(2);
        release.runSeconds(30);
        operator.scale(1);
        release.settle();

        first.rollBack(earlier);
        operator.scale(2);
        release.runSeconds(30);
        assertThat(release.pods.get(1).waitReason).contains("remembers that removal");
    }

    @Test
    void removalThatIsRepeatedAfterARollbackDeletesNothing() throws IOException {
        operator.scale(2);
        SimPod first = release.pods.getFirst();
        while (first.member == null || first.member.members().learners().isEmpty()) {
            release.tick();
        }
        SimVolume volume = requireNonNull(first.volume);
        SimDisk withLearner = volume.disk.copy();
        release.runSeconds(30);
        operator.scale(1);
        release.settle();

        first.rollBack(withLearner);
        release.runSeconds(20);
        operator.scale(2);
        release.runSeconds(20);

        assertThat(release.volumesMovedAside).isOne();
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 2"})
    void podsThatLeftInSyncDeleteTheirDataUnlessAVolumeWasRepaired(boolean repairs, int kept)
            throws IOException {
        operator.scale(3);
        release.settle();
        release.runSeconds(5);
        operator.scale(1);
        release.settle();
        if (repairs) {
            requireNonNull(release.pods.getFirst().volume).disk.create("cut-1", 0);
        }
        operator.scale(3);
        release.settle();

        assertThat(release.volumesMovedAside).isEqualTo(kept);
    }

    @Test
    void wrongDomainLeavesTheVolumesEmptyUntilItIsCorrected() {
        release.hasWrongDomain = true;
        operator.scale(3);
        release.runSeconds(20);
        for (SimPod pod : release.wantedPods()) {
            assertThat(pod.volume).isNull();
            assertThat(pod.waitReason)
                    .contains("does not resolve", "clusterDomain")
                    .doesNotContain("restore");
        }
        release.hasWrongDomain = false;
        release.settle();
    }
}

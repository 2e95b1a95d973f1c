package io.jangada.simtools.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.sim.disk.SimDisk;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;

final class ReleaseSimulationTest {
    private static final Logger MEMBER_LOG = Logger.getLogger("io.jangada");
    private static final int STEPS = 12;

    private final SimRelease release = new SimRelease(0);
    private final ReleaseOperator operator = new ReleaseOperator(release);

    @BeforeAll
    static void silenceMembers() {
        MEMBER_LOG.setLevel(Level.OFF);
    }

    @AfterAll
    static void resetLogging() {
        MEMBER_LOG.setLevel(null);
    }

    static LongStream seeds() {
        long first = Long.getLong("release.seed", 1);
        return LongStream.range(
                first, first + Integer.getInteger("release.seeds", Sampling.count(12, 200)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void proceduresEndWithAReadyCluster(long seed) {
        new ReleaseOperator(new SimRelease(seed)).followProcedures(STEPS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noStepsDeleteALastCopyOrServeTwoHistories(long seed) {
        new ReleaseOperator(new SimRelease(seed)).actRecklessly(STEPS);
    }

    @Test
    void seedDeterminesTheRun() {
        SimRelease again = new SimRelease(0);
        operator.actRecklessly(STEPS);
        new ReleaseOperator(again).actRecklessly(STEPS);
        assertThat(again.events).isEqualTo(release.events);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void keptVolumesOutliveAReinstallationWithOneReplica(boolean restores, boolean isCutOff) {
        operator.scale(3);
        release.settle();
        List<String> original = List.copyOf(release.acknowledged);
        assertThat(original).isNotEmpty();

        release.pods.getFirst().deleteVolume();
        operator.reinstall(1);
        if (restores) {
            operator.restore(1);
        }
        release.runSeconds(10);
        release.api.isDown = isCutOff;
        release.partition = isCutOff ? 1 : 0;
        operator.scale(3);
        release.runSeconds(20);
        release.api.isDown = false;
        release.partition = 0;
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
    void removedVolumeKeepsTheWritesThatTheSoleMemberHasLost() {
        operator.scale(1);
        release.runSeconds(10);
        SimPod first = release.pods.getFirst();
        SimVolume volume = requireNonNull(first.volume);
        SimDisk earlier = volume.disk.copy();
        operator.scale(2);
        release.runSeconds(30);
        operator.scale(1);
        release.settle();

        first.kill();
        volume.disk.replaceWith(earlier);
        volume.writes.clear();
        operator.scale(2);
        release.runSeconds(30);
        assertThat(release.pods.get(1).waitReason).contains("remembers that removal");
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

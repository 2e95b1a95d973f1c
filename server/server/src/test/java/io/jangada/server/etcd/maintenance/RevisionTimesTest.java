package io.jangada.server.etcd.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

final class RevisionTimesTest {
    private static final long DAY = 86_400;
    private static final long NOW = 20_000 * DAY - 1;

    @Test
    void knowsOnlyTheSampledSecondsOfOneDay(@TempDir Path folder) throws Exception {
        try (TestMember member = TestMember.start(folder)) {
            RevisionTimes times = new RevisionTimes(member.services().executor());
            times.record(NOW, 7);

            assertThat(times.find(NOW - 1)).isZero();
            assertThat(times.find(NOW)).isEqualTo(7);
            assertThat(times.find(NOW + 1)).as("after a late turn").isEqualTo(7);
            assertThat(times.find(NOW + 2)).isZero();
            assertThat(times.find(NOW + DAY)).isZero();
            assertThat(times.find(Long.MIN_VALUE)).isZero();

            times.record(NOW + DAY, 9);
            assertThat(times.find(NOW)).isZero();
            assertThat(times.find(NOW + DAY)).isEqualTo(9);
        }
    }
}

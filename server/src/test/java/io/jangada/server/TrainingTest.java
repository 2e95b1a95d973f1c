package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.storage.Inspection;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A clone's build ignores a failed training. In CI, the build of the archive fails with it. */
@Tag("slow")
final class TrainingTest {
    @Test
    void runsWorkloadAndAddsALearnerFromASnapshot(@TempDir Path folder) throws Exception {
        Training.run(folder, TimeUnit.SECONDS.toNanos(2));
        try (Disk learner = FileDisk.open(folder.resolve("m3/member"))) {
            // Only a snapshot makes a log of less than one segment start after index 1.
            assertThat(Inspection.of(learner, null, false).prevTerm()).isPositive();
        }
        assertThat(folder.resolve("m3/store")).isDirectoryContaining("glob:**/engine-*");
    }
}

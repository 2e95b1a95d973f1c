package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.simtools.load.KeyValueLoad;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Checks that an interrupted and resumed run gives the same statistics as an uninterrupted one. */
@Tag("long")
final class SeedResultAggregatorTest {
    private static final long SHORT = 5_000_000_000L;
    private static final String OPTIONS = "--family crash --from 3 --seeds 6";

    @TempDir Path folder;

    private static final List<SimCommand.SeedResult> done = new ArrayList<>();
    private Path file = Path.of("");

    @BeforeEach
    void chooseFile() {
        file = folder.resolve("below/progress.json");
    }

    @BeforeAll
    static void run() {
        for (long seed = 3; seed < 9; seed++) {
            Scene scene = SceneGenerator.scene(Family.CRASH, seed, SHORT);
            done.add(
                    new SimCommand.SeedResult(
                            scene, List.of(KeyValueLoad.world(scene).run()), 1_000 * seed));
        }
    }

    private SeedResultAggregator aggregator() {
        return new SeedResultAggregator(new SeedCheckpoint(file, "code", OPTIONS), 3);
    }

    @Test
    void resumedRunYieldsSameStatistics() throws Exception {
        SeedResultAggregator whole = aggregator();
        for (SimCommand.SeedResult one : done) {
            whole.add(one);
        }

        SeedResultAggregator interrupted = aggregator();
        interrupted.add(done.get(0));
        interrupted.add(done.get(3));
        interrupted.add(done.get(1));
        interrupted.save();
        SeedResultAggregator resumed = aggregator();
        resumed.begin(true);
        assertThat(resumed.nextSeed()).isEqualTo(5);
        for (SimCommand.SeedResult one : done.subList(2, 6).reversed()) {
            resumed.add(one);
        }

        assertThat(resumed.nextSeed()).isEqualTo(9);
        assertThat(SeedCheckpoint.GSON.toJson(resumed.statistics()))
                .isEqualTo(SeedCheckpoint.GSON.toJson(whole.statistics()));
        assertThat(resumed.statistics().reportLines()).isEqualTo(whole.statistics().reportLines());
    }

    @Test
    void resumedRunIncludesEarlierElapsedTime() throws Exception {
        new SeedCheckpoint(file, "code", OPTIONS).save(3, 7_000_000_000L, new SeedStatistics());
        SeedResultAggregator resumed = aggregator();
        resumed.begin(true);
        assertThat(resumed.elapsedNanos()).isBetween(7_000_000_000L, 60_000_000_000L);
    }

    private void assertCannotResume(SeedCheckpoint progress, String message) {
        assertThatThrownBy(() -> new SeedResultAggregator(progress, 3).begin(true))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    @Test
    void rejectsMissingForeignOrCorruptCheckpoint() throws IOException {
        assertCannotResume(
                new SeedCheckpoint(file, "code", OPTIONS),
                "cannot resume: the checkpoint " + file + " does not exist");
        new SeedCheckpoint(file, "code", OPTIONS).save(3, 1, new SeedStatistics());
        assertCannotResume(
                new SeedCheckpoint(file, "code", "--family calm"),
                file + " belongs to a run with " + OPTIONS + ", but this run has --family calm");
        assertCannotResume(
                new SeedCheckpoint(file, "other", OPTIONS),
                file
                        + " was written by different code (checksum code, now other); start again"
                        + " without --resume");
        for (String text : List.of("", "{}", "{\"code\": 1", "[]")) {
            Files.writeString(file, text);
            assertCannotResume(
                    new SeedCheckpoint(file, "code", OPTIONS),
                    file + " is not a checkpoint of a simulator run");
        }
    }

    @Test
    void codeChecksumDependsOnlyOnClassFiles() throws IOException {
        Path ours = Files.createDirectories(folder.resolve("classes/io/jangada"));
        Files.writeString(ours.resolve("One.class"), "one");
        String path = folder.resolve("classes").toString();
        String code = SeedCheckpoint.codeChecksum(path);
        Files.writeString(ours.resolve("One.txt"), "no class");
        assertThat(SeedCheckpoint.codeChecksum(path)).isEqualTo(code);
        Files.writeString(ours.resolve("One.class"), "two");
        assertThat(SeedCheckpoint.codeChecksum(path)).isNotEqualTo(code);
    }

    @Test
    void resumeFailsWithoutCheckpoint() {
        assertThat(Main.run("sim", "--seeds", "1", "--resume", "--progress", file.toString()))
                .isEqualTo(1);
    }

    @Test
    void resumeFinishesRunAndDeletesCheckpoint() throws IOException {
        String[] begun = {
            "sim",
            "--family",
            "calm",
            "--seeds",
            "2",
            "--progress",
            file.toString(),
            "--minutes",
            "1e-9"
        };
        assertThat(Main.run(begun)).as("nothing was run").isEqualTo(1);
        assertThat(file).exists();
        String[] again = {
            "sim", "--family", "calm", "--seeds", "2", "--progress", file.toString(), "--resume"
        };
        assertThat(Main.run(again)).isZero();
        assertThat(file).doesNotExist();
    }
}

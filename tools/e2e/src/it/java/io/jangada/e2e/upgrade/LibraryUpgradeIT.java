package io.jangada.e2e.upgrade;

import static io.jangada.e2e.support.PreviousRelease.V0_8_0;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Moves three processes of a {@link TimedApplication} from the real libraries of the previous
 * release to this build, one at a time and under load. Each leads in turn, and one goes back.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("long")
final class LibraryUpgradeIT {
    private static final int WRITES_PER_STEP = 10;

    private final List<String> addresses =
            Stream.generate(() -> "127.0.0.1:" + FreePorts.free()).limit(3).toList();
    private final Map<Integer, TestProcess> running = new HashMap<>();
    private final List<TestProcess> started = new ArrayList<>();

    @TempDir private Path folder;

    @AfterEach
    void killAll() {
        running.values().forEach(TestProcess::close);
    }

    @Test
    void nodesUpgradeFrom080AndGoBack() {
        upgradeAndGoBack("node");
    }

    @Test
    void hostsUpgradeFrom080AndGoBack() {
        upgradeAndGoBack("host");
    }

    private void upgradeAndGoBack(String kind) {
        for (int id = 1; id <= 3; id++) {
            replace(id, previous(kind, id));
        }
        awaitWritesOfAll(4);

        step(1, current(kind, 1, "default"), 4);
        step(2, current(kind, 2, "default"), 4);
        step(3, current(kind, 3, "4"), 4);
        step(2, previous(kind, 2), 4);
        step(3, current(kind, 3, "default"), 4);
        step(2, current(kind, 2, "default"), 5);

        killAll();
        assertThat(lines("fired ")).isNotEmpty();
        assertThat(lines("acknowledged ").map(LibraryUpgradeIT::count))
                .as("the counts that were acknowledged")
                .doesNotHaveDuplicates();
        assertThat(lines("state ").distinct().map(LibraryUpgradeIT::count))
                .as("the counts, once for each state that a member had there")
                .doesNotHaveDuplicates();
    }

    private void step(int id, List<String> command, int version) {
        replace(id, command).awaitLine("took the leadership");
        awaitWritesOfAll(version);
    }

    private TestProcess replace(int id, List<String> command) {
        TestProcess old = running.remove(id);
        if (old != null) {
            old.close();
        }
        TestProcess process = TestProcess.start(folder.resolve(started.size() + ".log"), command);
        started.add(process);
        running.put(id, process);
        return process;
    }

    private void awaitWritesOfAll(int version) {
        Map<Integer, Long> before = new HashMap<>();
        running.forEach((id, process) -> before.put(id, countWrites(process, version)));
        running.forEach((id, process) -> {
            long goal = before.getOrDefault(id, 0L) + WRITES_PER_STEP;
            try {
                Await.sparingly(
                        "member %d writes at version %d".formatted(id, version),
                        () -> {
                            assertThat(process.handle().isAlive())
                                    .as("member %d runs", id)
                                    .isTrue();
                            return countWrites(process, version) >= goal;
                        });
            } catch (AssertionError failed) {
                throw new AssertionError(failed.getMessage() + "\n" + process.logTail(), failed);
            }
        });
    }

    private static long countWrites(TestProcess process, int version) {
        return process.log()
                .lines()
                .filter(line -> line.endsWith(" at version " + version))
                .count();
    }

    private Stream<String> lines(String prefix) {
        return started.stream()
                .flatMap(process -> process.log().lines())
                .filter(line -> line.startsWith(prefix));
    }

    private static String count(String line) {
        return line.split(" ", -1)[1];
    }

    private List<String> previous(String kind, int id) {
        return command(V0_8_0.libraries(), kind, id, "default");
    }

    private List<String> current(String kind, int id, String version) {
        return command(List.of(), kind, id, version);
    }

    private List<String> command(List<Path> libraries, String kind, int id, String version) {
        Stream<String> own =
                Stream.of(kind, folder.resolve("member" + id).toString(), "" + id, version);
        return JangadaCommand.application(
                libraries, TimedApplication.class, Stream.concat(own, addresses.stream()).toList());
    }
}

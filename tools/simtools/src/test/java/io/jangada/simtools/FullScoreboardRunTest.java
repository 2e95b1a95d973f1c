package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

final class FullScoreboardRunTest {
    private static final List<String> ALL = FullScoreboardRun.commands();

    @TempDir Path root;

    /** Returns the commands that a run starts. */
    private List<String> started(boolean again) throws IOException, InterruptedException {
        List<String> started = new ArrayList<>();
        assertThat(new FullScoreboardRun(root).run(again, started::add)).isEmpty();
        return started;
    }

    @Test
    void runsTheCommandOfEveryRowOnThePage() throws Exception {
        List<String> onPage =
                Files.readAllLines(Path.of("../..", ScoreboardPage.FILE)).stream()
                        .filter(line -> line.matches("\\| \\d+P? \\|.*"))
                        .map(line -> line.replaceAll(".*\\| `(.*)` \\|", "$1"))
                        .toList();

        assertThat(onPage).isNotEmpty();
        assertThat(started(false))
                .map(command -> command.replace(" --write", ""))
                .containsAll(onPage);
    }

    @Test
    void resumesAtTheInterruptedCommand() throws Exception {
        FullScoreboardRun.CommandRunner interrupted =
                command -> {
                    if (command.equals(ALL.get(3))) {
                        throw new InterruptedException();
                    }
                    return true;
                };
        assertThatThrownBy(() -> new FullScoreboardRun(root).run(false, interrupted))
                .isInstanceOf(InterruptedException.class);

        assertThat(started(false)).isEqualTo(ALL.subList(3, ALL.size()));
        assertThat(started(false)).isEmpty();
        assertThat(started(true)).isEqualTo(ALL);
    }

    @Test
    void failedCommandStaysPendingAndDoesNotStopTheOthers() throws Exception {
        String failing = "./check --row 27";

        assertThat(new FullScoreboardRun(root).run(false, command -> !command.equals(failing)))
                .containsExactly(failing);
        assertThat(started(false)).containsExactly(failing);
    }

    @Test
    void executesInTheCheckoutAndReportsTheExitStatus() throws Exception {
        Path script = Files.writeString(root.resolve("check"), "#!/bin/sh\nexit $2\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();

        assertThat(new FullScoreboardRun(root).execute("./check --row 0")).isTrue();
        assertThat(new FullScoreboardRun(root).execute("./check --row 1")).isFalse();
    }

    @Test
    void rejectsRowsWithAllAndAgainWithoutIt() {
        assertThat(Main.run("scoreboard", "--all", "1")).isEqualTo(1);
        assertThat(Main.run("scoreboard", "--again")).isEqualTo(1);
    }
}

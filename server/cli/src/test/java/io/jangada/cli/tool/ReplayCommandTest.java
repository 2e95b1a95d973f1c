package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.TestCommands;
import io.jangada.server.datadir.ServerDirectory;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

/** {@code jangada replay} on the flight recorder of a member that ran in this JVM. */
class ReplayCommandTest {
    @Test
    void replayMatchesTheRecording(@TempDir Path directory) throws Exception {
        TestMember.start(directory).close();
        Path box = directory.resolve(ServerDirectory.BLACK_BOX);

        CommandResult brief = TestCommands.run("replay", box.toString());
        assertThat(brief.err()).isEmpty();
        assertThat(brief.exit()).isZero();
        assertThat(brief.out())
                .startsWith("member ")
                .contains("+0.000000 Tick[now=")
                .contains("end: LEADER term ")
                .contains(", 0 differences, ");
        CommandResult verbose = TestCommands.run("replay", "-v", directory.toString());
        assertThat(verbose.exit()).isZero();
        assertThat(verbose.out()).contains("    SaveHardState[").contains("    Append[");
    }

    @Test
    void rejectsOtherFileInOneLine(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("other");
        Files.writeString(file, "something else ".repeat(1000));

        CommandResult result = TestCommands.run("replay", file.toString());
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err())
                .isEqualTo(
                        "jangada: "
                                + file
                                + " cannot be replayed: offset 0: not a valid flight recorder"
                                + " header"
                                + System.lineSeparator());
        assertThat(TestCommands.run("replay", directory.resolve("missing").toString()).exit())
                .isEqualTo(1);
    }
}

package io.jangada.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.server.config.AuditConfig;
import io.jangada.server.config.StartupException;
import io.jangada.testing.frontend.TestHttpServer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

final class RotatingFileTest {
    @TempDir Path folder;

    private AuditConfig config(Path path) {
        return new AuditConfig(path, 8, 3, false);
    }

    private static void append(RotatingFile file, String text) throws IOException {
        file.append(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void keepsTheNewestFilesForTheirOwnerAlone() throws IOException {
        try (RotatingFile file = RotatingFile.open(config(folder.resolve("a")))) {
            for (int i = 0; i < 9; i++) {
                append(file, "00" + i + "\n");
            }
        }
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("a", "a.1", "a.2");
        assertThat(Files.readString(folder.resolve("a"))).isEqualTo("008\n");
        assertThat(Files.readString(folder.resolve("a.1"))).isEqualTo("006\n007\n");
        assertThat(Files.readString(folder.resolve("a.2"))).isEqualTo("004\n005\n");
        for (String name : List.of("a", "a.1", "a.2")) {
            assertThat(
                            PosixFilePermissions.toString(
                                    Files.getPosixFilePermissions(folder.resolve(name))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void continuesAFileAfterItsTornLineAndKeepsItsMode() throws IOException {
        Path path = Files.writeString(folder.resolve("a"), "to");
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
        try (RotatingFile file = RotatingFile.open(config(path))) {
            append(file, "new\n");
        }
        assertThat(Files.readString(path)).isEqualTo("to\nnew\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .isEqualTo("rw-r--r--");
    }

    @Test
    void newFilesGetTheModeAndGroupOfTheLastOne() throws IOException {
        Path path = folder.resolve("a");
        Map<String, Object> chosen;
        try (RotatingFile file = RotatingFile.open(config(path))) {
            append(file, "first\n");
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
            if (Files.getAttribute(path, "unix:uid").equals(0)) { // Only root may choose any group.
                Files.setAttribute(path, "unix:gid", 4321);
            }
            chosen = access(path);
            append(file, "second\n");
            assertThat(access(path)).as("after a rotation").isEqualTo(chosen);

            Files.delete(folder.resolve("a.1"));
            Files.delete(path);
            append(file, "third\n");
            assertThat(access(path)).as("after a deletion").isEqualTo(chosen);
        }
        Files.move(path, folder.resolve("a.1"));
        RotatingFile.open(config(path)).close();
        assertThat(access(path)).as("after half a rotation").isEqualTo(chosen);
    }

    private static Map<String, Object> access(Path file) throws IOException {
        return Files.readAttributes(file, "unix:mode,gid");
    }

    @Test
    void startsANewFileWhenAnotherProgramMovesIt() throws IOException {
        Path path = folder.resolve("a");
        try (RotatingFile file = RotatingFile.open(config(path))) {
            append(file, "1\n");
            Files.move(path, folder.resolve("moved"));
            append(file, "2\n");
        }
        assertThat(Files.readString(path)).isEqualTo("2\n");
    }

    @Test
    void refusesAnUnusablePathWithItsCause() throws Exception {
        MemoryAccount account = TestHttpServer.newAccount();
        Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("other"));
        Path used = folder.resolve("used");
        Map<Path, String> causes =
                Map.of(
                        folder,
                        "not a regular file",
                        link,
                        "not a regular file",
                        folder.resolve("no/a"),
                        "no such file",
                        used,
                        "in use");
        try (var _ = RotatingFile.open(config(used))) {
            causes.forEach((path, cause) ->
                    assertThatThrownBy(() -> AuditLog.open(config(path), account))
                            .isInstanceOf(StartupException.class)
                            .hasMessageContainingAll(
                                    "cannot use " + path + " as the audit log", cause));
        }
    }
}

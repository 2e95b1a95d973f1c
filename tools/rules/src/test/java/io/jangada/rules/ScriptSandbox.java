package io.jangada.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An isolated place to run the shell scripts: a clone in a path with spaces, an empty environment,
 * and a PATH with chosen commands only. The JDK and Maven are short shell scripts, so a missing
 * tool is really missing and nothing is built.
 */
final class ScriptSandbox {
    private static final long SECONDS_MAX = 60;

    private final Path folder;
    private final Path clone;
    private final Path bin;
    private final Map<String, String> environment = new TreeMap<>();

    /** The exit code, standard output and standard error of a command. */
    record Run(int exit, String out, String err) {}

    ScriptSandbox(Path folder, List<String> commands) throws IOException {
        this.folder = folder;
        clone = Files.createDirectories(folder.resolve("a clone"));
        bin = Files.createDirectories(folder.resolve("bin"));
        for (String command : commands) {
            Path real =
                    Stream.of("/usr/bin", "/bin")
                            .map(each -> Path.of(each, command))
                            .filter(Files::exists)
                            .findFirst()
                            .orElseThrow(
                                    () -> new AssertionError("the host has no command " + command));
            Files.createSymbolicLink(bin.resolve(command), real);
        }
        environment.put("PATH", bin.toString());
        environment.put("HOME", folder.resolve("home").toString());
        environment.put("JANGADA_JVM_FOLDERS", folder.resolve("jvm").toString());
        environment.put("LC_ALL", "C.UTF-8");
    }

    Path folder() {
        return folder;
    }

    Path tree() {
        return clone;
    }

    Path bin() {
        return bin;
    }

    Map<String, String> environment() {
        return environment;
    }

    /** Copies a file of the real clone. */
    void copy(String path) throws IOException {
        Path file = clone.resolve(path);
        Files.createDirectories(file.resolveSibling(""));
        Files.copy(ProjectModule.root().resolve(path), file);
    }

    Path write(String path, String text) throws IOException {
        Path file = clone.resolve(path);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }

    void command(String name, String body) throws IOException {
        script(bin.resolve(name), body);
    }

    /** Installs a fake Maven, which runs {@code body} for everything but its version. */
    void maven(String body) throws IOException {
        command("mvn", "[[ $* != --version ]] || { echo 'Apache Maven 3.10.3'; exit; }\n" + body);
    }

    /** Creates a fake JDK that the launcher accepts, whose {@code java} prints its arguments. */
    Path jdk(String where, String version) throws IOException {
        Path home = folder.resolve(where);
        Files.createDirectories(home.resolve("bin"));
        Files.writeString(
                home.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
        script(home.resolve("bin/java"), "printf '%s\\n' \"$@\"");
        script(home.resolve("bin/javac"), "");
        return home;
    }

    static void script(Path file, String body) throws IOException {
        Files.deleteIfExists(file); // It may be a link to a command of the host.
        Files.writeString(file, "#!/bin/bash\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    Run run(String program, String... arguments) throws Exception {
        return awaitResult(start(clone.resolve(program), folder, arguments));
    }

    Process start(Path program, Path from, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(from.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder.start();
    }

    static Run awaitResult(Process process) throws Exception {
        process.getOutputStream().close();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        return new Run(process.exitValue(), out, err);
    }
}

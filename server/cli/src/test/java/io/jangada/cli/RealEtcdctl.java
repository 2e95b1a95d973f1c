package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.text.ByteText;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the real etcdctl. */
public final class RealEtcdctl {
    private RealEtcdctl() {}

    /** Runs etcdctl with exactly these bytes as arguments and standard input. */
    public static Output etcdctl(Path directory, int clientPort, Invocation line) throws Exception {
        return etcdctl(directory, clientPort, line, "exec");
    }

    /** Runs etcdctl behind a shell prefix such as {@code timeout 1}. */
    public static Output etcdctl(Path directory, int clientPort, Invocation line, String prefix)
            throws Exception {
        List<String> words = new ArrayList<>(List.of(prefix, "etcdctl"));
        words.addAll(List.of("--endpoints", "127.0.0.1:" + clientPort));
        line.arguments().forEach(word -> words.add("'" + word.replace("'", "'\\''") + "'"));
        Path script = directory.resolve("script");
        Path input = directory.resolve("input");
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        write(script, String.join(" ", words));
        write(input, line.input());
        ProcessBuilder builder =
                new ProcessBuilder("sh", script.toString())
                        .redirectInput(input.toFile())
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        Process process = builder.start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("%s ended", line).isTrue();
        return new Output(read(out), read(err), process.exitValue());
    }

    private static void write(Path file, String bytes) throws IOException {
        Files.writeString(file, bytes, StandardCharsets.ISO_8859_1);
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /** The arguments and standard input of a command, as {@link ByteText}. */
    public record Invocation(List<String> arguments, String input) {
        public static Invocation line(String... arguments) {
            return new Invocation(List.of(arguments), "");
        }

        public static Invocation withInput(String input, String... arguments) {
            return new Invocation(List.of(arguments), input);
        }

        public boolean has(String argument) {
            return arguments.contains(argument);
        }
    }

    /** The output and exit status of a command. */
    public record Output(String out, String err, int status) {}
}

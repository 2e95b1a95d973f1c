package io.jangada.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the commands of a page of the manual, runs them in bash, and compares their output.
 *
 * <p>In a fenced block, a line that starts with {@code "$ "} is a command. A trailing backslash or
 * a here-document continues it. The lines up to the next command are its expected output, in which
 * {@code ...} matches anything. Blank lines and the widths of a table's columns do not count.
 *
 * <p>Each command has its own shell. Of the shell's state, only the commands that start with {@code
 * export} carry over.
 */
public final class ManualPage implements AutoCloseable {
    private static final Pattern HERE_DOCUMENT = Pattern.compile("<<'?([A-Z]+)'?");
    private static final Pattern DEFAULT_PORT = Pattern.compile(":23(79|80)\\b");

    /** A command as the page shows it, and the heading under which it stands. */
    public record Step(String heading, String command, String output) {}

    private final Path folder;
    private final List<Step> steps;
    private final Map<String, String> replacements = new HashMap<>();
    private final StringBuilder exports = new StringBuilder();
    private final List<TestProcess> started = new ArrayList<>();

    /**
     * Reads a page.
     *
     * @param page the path from the repository's root
     * @param folder the working directory of the commands
     */
    public ManualPage(String page, Path folder) throws IOException {
        this.folder = folder;
        steps = parse(Files.readString(Path.of("../..").resolve(page)));
        // Port 1 keeps a command that names no endpoint away from a cluster on the default port.
        export("ETCDCTL_ENDPOINTS", "127.0.0.1:1");
    }

    /** Returns all commands of the page, in order. */
    List<Step> steps() {
        return steps;
    }

    /** Returns the commands between this heading and the next one of any level. */
    public List<Step> steps(String heading) {
        List<Step> found = steps.stream().filter(step -> step.heading().equals(heading)).toList();
        assertThat(found).as("commands under \"%s\"", heading).isNotEmpty();
        return found;
    }

    /** Replaces a port, a path or an ID of the page in later commands and their expected output. */
    public void replace(String onPage, String actual) {
        replacements.put(onPage, actual);
    }

    /** Sets a variable for the later commands. */
    public void export(String name, String value) {
        exports.append("export %s='%s'\n".formatted(name, value));
    }

    /** Runs a command that must succeed with the page's output, and returns its actual output. */
    public String run(Step step) {
        return run(step, 0);
    }

    /** Runs a command that must end with this status and the page's output. */
    String run(Step step, int status) {
        ExitResult result = execute(step);
        assertOutput(step, result.out());
        assertThat(result.status()).as("exit status of %s", step.command()).isEqualTo(status);
        if (step.command().startsWith("export ")) {
            exports.append(substitute(step.command())).append('\n');
        }
        return result.out();
    }

    /** Repeats a command until it prints the page's output, or until the timeout. */
    public void repeat(Step step) {
        if (!Await.within(Await.TIMEOUT, Await.spaced(() -> prints(step, execute(step).out())))) {
            assertOutput(step, execute(step).out());
        }
    }

    /** Runs a command to its end without checking it. */
    public ExitResult execute(Step step) {
        return TestProcess.run(folder, shell("", step));
    }

    /** Starts a single program as if in another terminal. {@link #close} kills it. */
    public TestProcess start(Step step) {
        try {
            Path log = Files.createTempFile(folder, "terminal", ".log");
            started.add(TestProcess.start(log, shell("exec ", step)));
            return started.getLast();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Waits until a started program has printed the page's output. */
    void awaitOutput(Step step, TestProcess program) {
        Await.within(Await.TIMEOUT, () -> prints(step, program.log()) || !program.isAlive());
        assertOutput(step, program.log());
    }

    /** Checks an output against the page's. */
    void assertOutput(Step step, String actual) {
        assertThat(prints(step, actual))
                .withFailMessage(
                        "$ %s%nprinted:%n%s%nbut the page shows:%n%s",
                        step.command(), actual, substitute(step.output()))
                .isTrue();
    }

    @Override
    public void close() {
        started.reversed().forEach(TestProcess::closeWithChildren);
    }

    private boolean prints(Step step, String actual) {
        return matches(substitute(step.output()), actual);
    }

    private List<String> shell(String prefix, Step step) {
        String command = substitute(step.command());
        assertThat(command).as("tests use no default port").doesNotContainPattern(DEFAULT_PORT);
        String script =
                "cd \"$1\" || exit\nPATH=$2:$PATH\nset -o pipefail\n" + exports + prefix + command;
        String launcherFolder = JangadaCommand.launcher().resolveSibling("").toString();
        return List.of("bash", "-c", script, "bash", folder.toString(), launcherFolder);
    }

    /**
     * Applies the replacements in one pass, and the longest text first, so that no result is
     * replaced again.
     */
    public String substitute(String text) {
        if (replacements.isEmpty()) {
            return text;
        }
        String any =
                replacements.keySet().stream()
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .map(Pattern::quote)
                        .collect(joining("|"));
        return Pattern.compile(any)
                .matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(replacements.getOrDefault(found.group(), "")));
    }

    static boolean matches(String expected, String actual) {
        String pattern =
                normalize(expected)
                        .lines()
                        .map(line -> line.equals("...") ? "(?:.*\n)?" : linePattern(line))
                        .collect(joining());
        return Pattern.compile(pattern, Pattern.DOTALL).matcher(normalize(actual)).matches();
    }

    private static String linePattern(String line) {
        return Pattern.quote(line).replace("...", "\\E.*\\Q") + "\n";
    }

    private static String normalize(String output) {
        return output.lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.strip().replaceAll("\\s+", " ").replaceAll("-{3,}", "---") + "\n")
                .collect(joining());
    }

    static List<Step> parse(String markdown) {
        List<Step> steps = new ArrayList<>();
        Deque<String> lines = new ArrayDeque<>(markdown.lines().toList());
        String heading = "";
        while (!lines.isEmpty()) {
            String line = lines.remove();
            if (line.startsWith("#")) {
                heading = line.replaceFirst("#+ *", "");
            } else if (isFence(line)) {
                Deque<String> block = new ArrayDeque<>();
                int indent = line.indexOf('`');
                for (String inner = lines.remove(); !isFence(inner); inner = lines.remove()) {
                    block.add(inner.substring(Math.min(indent, inner.length())));
                }
                parseBlock(heading, block, steps);
            }
        }
        return List.copyOf(steps);
    }

    private static void parseBlock(String heading, Deque<String> block, List<Step> steps) {
        while (!block.isEmpty()) {
            String line = block.remove();
            if (!line.startsWith("$ ")) {
                continue;
            }
            List<String> command = new ArrayList<>(List.of(line.substring(2)));
            while (command.getLast().endsWith("\\")) {
                command.add(block.remove());
            }
            Matcher document = HERE_DOCUMENT.matcher(command.getLast());
            if (document.find()) {
                while (!command.getLast().equals(document.group(1))) {
                    command.add(block.remove());
                }
            }
            List<String> output = new ArrayList<>();
            while (!block.isEmpty() && !block.element().startsWith("$ ")) {
                output.add(block.remove());
            }
            steps.add(new Step(heading, String.join("\n", command), String.join("\n", output)));
        }
    }

    private static boolean isFence(String line) {
        return line.stripLeading().startsWith("```");
    }
}

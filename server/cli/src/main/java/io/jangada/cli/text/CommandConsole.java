package io.jangada.cli.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * The standard input, output and error of a command. All strings are {@link ByteText}, with one
 * char per byte.
 */
public record CommandConsole(InputStream in, OutputStream stdout, OutputStream stderr) {

    /** Writes to standard output, without adding a line break. */
    public void out(String text) {
        write(stdout, text);
    }

    public void err(String text) {
        write(stderr, text);
    }

    private static void write(OutputStream stream, String text) {
        try {
            stream.write(text.getBytes(ISO_8859_1));
            stream.flush();
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }

    /** Reads standard input to its end. */
    public String readRemaining() {
        try {
            return new String(in.readAllBytes(), ISO_8859_1);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Prompts for a password. On a terminal, the input is not echoed. */
    public String readPassword(String prompt) {
        // Without a terminal, System.console() may return null.
        Optional<Console> terminal =
                Optional.ofNullable(System.console()).filter(Console::isTerminal);
        if (terminal.isEmpty()) {
            out(prompt);
            String piped = readLastLine();
            out("\n");
            if (piped.startsWith(ByteText.of("\uFEFF")) || piped.contains("\0")) {
                throw new CommandException(
                        "the password has a byte order mark or is UTF-16; save it as plain UTF-8");
            }
            return piped;
        }
        char[] typed = terminal.get().readPassword("%s", ByteText.decode(prompt));
        if (typed == null) {
            throw new CommandException("EOF");
        }
        return ByteText.of(new String(typed));
    }

    /**
     * Reads one line and strips surrounding whitespace. Fails if the input ends before the line
     * break.
     */
    public String readLine() {
        return readLine(false);
    }

    /**
     * Like {@link #readLine()}, but accepts a last line without a line break, as {@code printf}
     * writes it.
     */
    public String readLastLine() {
        return readLine(true);
    }

    private String readLine(boolean allowUnterminated) {
        StringBuilder line = new StringBuilder();
        try {
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0 && allowUnterminated && !line.isEmpty()) {
                    break;
                }
                if (next < 0) {
                    throw new CommandException("EOF");
                }
                line.append((char) next);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return line.toString().strip();
    }
}

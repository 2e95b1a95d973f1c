package io.jangada.cli.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Recovers the command-line arguments as the exact bytes that the shell passed. Java decodes
 * arguments with the locale's charset and loses bytes that it cannot decode (in the C locale,
 * everything beyond ASCII), so on Linux this class reads them from {@code /proc/self/cmdline}.
 */
public final class RawArguments {

    private static final Path PROC_CMDLINE = Path.of("/proc/self/cmdline");

    private RawArguments() {}

    /** Returns the arguments as {@link ByteText}, one char per byte. */
    public static List<String> of(String... decoded) {
        List<String> fallback = Stream.of(decoded).map(ByteText::of).toList();
        if (Stream.of(decoded).allMatch(RawArguments::isPlainAscii)) {
            return fallback;
        }
        try {
            return fromProcCmdline(Files.readAllBytes(PROC_CMDLINE), decoded, fallback);
        } catch (IOException noSuchFile) {
            return fallback;
        }
    }

    /** Takes the program's arguments from the end of the JVM's command line. */
    private static List<String> fromProcCmdline(
            byte[] cmdline, String[] decoded, List<String> fallback) {
        List<String> all = List.of(new String(cmdline, ISO_8859_1).split("\0", -1));
        int end = all.size() - 1; // every argument ends with a NUL byte
        int start = end - decoded.length;
        if (start < 1) {
            return fallback;
        }
        List<String> programArguments = all.subList(start, end);
        for (int i = 0; i < decoded.length; i++) {
            if (isPlainAscii(decoded[i]) && !programArguments.get(i).equals(decoded[i])) {
                return fallback;
            }
        }
        return programArguments;
    }

    private static boolean isPlainAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80 && c != '?');
    }
}

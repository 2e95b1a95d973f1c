package io.jangada.server.fuzz;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Mutates valid inputs for a fuzz test: it deletes, repeats or splices pieces, or replaces them
 * with tokens that are hard for a parser. It is deterministic for a given seed.
 */
final class InputMutator {
    private static final int BYTES_MAX = 1 << 16;
    private static final int REPEATED_MAX = 1 << 12;
    private static final int CHANGES_MAX = 4;

    private final Random random;
    private final List<String> tokens;

    /**
     * Creates a mutator.
     *
     * @param tokens tokens and boundary values of the language under test
     */
    InputMutator(Random random, List<String> tokens) {
        this.random = random;
        this.tokens = List.copyOf(tokens);
    }

    /** Returns one of the inputs with a few mutations. */
    byte[] mutate(List<byte[]> inputs) {
        byte[] bytes = inputs.get(random.nextInt(inputs.size()));
        for (int changes = 1 + random.nextInt(CHANGES_MAX); changes > 0; changes--) {
            int at = random.nextInt(bytes.length + 1);
            int length = Math.min(random.nextInt(1 << random.nextInt(8)), bytes.length - at);
            byte[] other = inputs.get(random.nextInt(inputs.size()));
            bytes = replaced(bytes, at, at + length, piece(bytes, at, length, other));
        }
        return bytes;
    }

    private byte[] piece(byte[] bytes, int at, int length, byte[] other) {
        return switch (random.nextInt(5)) {
            case 0 -> new byte[0];
            case 1 -> {
                byte[] any = new byte[1 + random.nextInt(8)];
                random.nextBytes(any);
                yield any;
            }
            case 2 -> token();
            case 3 -> {
                byte[] repeated = random.nextBoolean() ? token() : slice(bytes, at, at + length);
                yield repeat(repeated, random.nextInt(1 << random.nextInt(12)));
            }
            default -> {
                int from = random.nextInt(other.length + 1);
                yield slice(other, from, from + random.nextInt(64));
            }
        };
    }

    private byte[] token() {
        return tokens.get(random.nextInt(tokens.size())).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] slice(byte[] bytes, int from, int to) {
        return Arrays.copyOfRange(bytes, from, Math.min(to, bytes.length));
    }

    private static byte[] repeat(byte[] piece, int times) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < Math.min(times, REPEATED_MAX) && out.size() < BYTES_MAX; i++) {
            out.writeBytes(piece);
        }
        return out.toByteArray();
    }

    private static byte[] replaced(byte[] bytes, int from, int to, byte[] by) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(bytes, 0, from);
        out.writeBytes(by);
        out.write(bytes, to, bytes.length - to);
        return slice(out.toByteArray(), 0, BYTES_MAX);
    }

    /** Reads the inputs in a resource, which are separated by lines of {@code ---}. */
    static List<byte[]> corpus(String resource) throws IOException {
        try (InputStream in = InputMutator.class.getResourceAsStream(resource)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return Arrays.stream(text.split("(?m)^---\n"))
                    .map(each -> each.getBytes(StandardCharsets.UTF_8))
                    .toList();
        }
    }
}

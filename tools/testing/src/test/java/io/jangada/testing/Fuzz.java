package io.jangada.testing;

import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

/**
 * Drives a fuzz test: limits its running time and mutates valid inputs for a decoder. Each test
 * that uses it is tagged {@code fuzz}, runs for {@code -Dfuzz.seconds}, and is repeatable with the
 * same {@code -Dfuzz.seed}.
 */
public final class Fuzz {
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("fuzz.seconds", 30));
    private static final long SEED = Long.getLong("fuzz.seed", 1);
    private static final int MUTATIONS_MAX = 3;
    private static final int MUTATION_BYTES_MAX = 30;

    private final Random random = new Random(SEED);
    private final long startNanos = System.nanoTime();
    private long rounds;

    public Random random() {
        return random;
    }

    /** Starts another round and returns true, or returns false when the time is up. */
    public boolean nextRound() {
        if (System.nanoTime() - startNanos < TIME.toNanos()) {
            rounds++;
            return true;
        }
        System.out.println(rounds + " rounds of fuzzing with seed " + SEED);
        return false;
    }

    /** The number of rounds started. */
    public long rounds() {
        return rounds;
    }

    /**
     * Returns a copy of the input with one to three mutations at or after byte {@code first}: a
     * flipped bit, a truncation, an extension, or a range that is copied from elsewhere or
     * randomized.
     */
    public byte[] mutate(byte[] valid, int first) {
        byte[] bytes = valid;
        for (int left = 1 + random.nextInt(MUTATIONS_MAX);
                left > 0 && bytes.length > first;
                left--) {
            bytes = mutate(bytes, first + random.nextInt(bytes.length - first), valid);
        }
        return bytes;
    }

    private byte[] mutate(byte[] before, int at, byte[] valid) {
        byte[] bytes = before.clone();
        int length =
                Math.min(
                        1 + random.nextInt(MUTATION_BYTES_MAX),
                        Math.min(bytes.length - at, valid.length));
        switch (random.nextInt(5)) {
            case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            case 1 -> bytes = Arrays.copyOf(before, at);
            case 2 -> bytes = Arrays.copyOf(before, before.length + length);
            case 3 -> {
                int from = random.nextInt(valid.length - length + 1);
                System.arraycopy(valid, from, bytes, at, length);
            }
            default -> {
                byte[] garbage = new byte[length];
                random.nextBytes(garbage);
                System.arraycopy(garbage, 0, bytes, at, length);
            }
        }
        return bytes;
    }
}

package io.jangada.node.internal.storage;

import java.util.stream.IntStream;

/**
 * Chooses where a test damages a file. Most of a small file is padding or a filler payload, whose
 * bytes all behave alike, so the inside of a run of equal bytes is only sampled.
 * FileCorruptionsTest in module simtools tries every byte.
 */
final class DamageOffsets {
    /** A field whose bytes are all equal, such as a zero index, is shorter than this. */
    private static final int MARGIN = 32;

    /** A prime, so that the samples fall on different parts of each sector. */
    private static final int RUN_STEPS = 29;

    private DamageOffsets() {}

    /** Returns every {@code step}th offset, and fewer inside a run of equal bytes. */
    static int[] of(byte[] file, int step) {
        return IntStream.iterate(0, at -> at < file.length, at -> at + step)
                .filter(at -> at / step % RUN_STEPS == 0 || !isInsideRun(file, at))
                .toArray();
    }

    private static boolean isInsideRun(byte[] file, int at) {
        return at >= MARGIN
                && at + MARGIN < file.length
                && IntStream.rangeClosed(at - MARGIN, at + MARGIN)
                        .allMatch(i -> file[i] == file[at]);
    }
}

package io.jangada.node.internal.boot;

import io.jangada.node.internal.lineage.Ruling;

/** Says what proves that a data directory is not the member's current one. */
public final class RefusalAdvice {

    private RefusalAdvice() {}

    /** Describes the evidence; the text completes "the data directory is refused: ". */
    public static String evidence(Ruling.Cause cause) {
        return switch (cause) {
            case OTHER_INCARNATION -> "the member is known with another one";
            case ROLLED_BACK -> "it lacks a start that a peer has seen, so it is an older copy";
            case CLONED -> "another copy of it is running";
            case REPLACED -> "another copy of it was re-admitted";
            case ALREADY_REFUSED -> "it was found to be an older or a second copy";
        };
    }
}

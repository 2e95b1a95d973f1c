package io.jangada.node.internal.boot;

import io.jangada.node.internal.advice.Advice;
import io.jangada.node.internal.advice.ServerWording;

/**
 * The texts that tell an operator what to do about a refused data directory, in the server's
 * wording.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class RefusalAdvice {
    private static final Advice SERVER = new Advice(ServerWording.INSTANCE);

    /** What to do if the members that are not refused have no quorum. */
    public static final String MAJORITY = SERVER.majority();

    private RefusalAdvice() {}

    /** The warning of a member whose data does not stem from the same founding as a peer's. */
    public static String twoHistories(String peer) {
        return SERVER.twoHistories(peer);
    }

    /** What to do about the member with this hexadecimal id. */
    public static String readmit(String member) {
        return SERVER.readmit(member);
    }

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

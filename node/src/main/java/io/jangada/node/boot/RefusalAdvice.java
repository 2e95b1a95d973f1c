package io.jangada.node.boot;

/**
 * The texts that tell an operator what to do about a refused data directory.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class RefusalAdvice {
    /** What to do if the members that are not refused have no quorum. */
    public static final String MAJORITY =
            "if a majority is refused, no change can commit: stop all members and start the one"
                    + " with the newest data with --force-new-cluster, or restore a backup";

    private RefusalAdvice() {}

    /** What to do about the member with this hexadecimal id. */
    public static String readmit(String member) {
        return "start it on its current data directory if that still exists, or else re-admit it"
                + " with \"jangada member readmit "
                + member
                + "\" against the healthy members; "
                + MAJORITY;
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

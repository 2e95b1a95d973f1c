package io.jangada.node.internal.session;

/** The cluster uses sessions, which this member's state machine cannot. */
public final class MissingCodecException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    MissingCodecException(Object machine) {
        super(
                "the cluster uses client sessions, but "
                        + machine.getClass().getName()
                        + ".resultCodec() returns null; start this member with the same codec as"
                        + " the others (a state machine that wraps another must forward the"
                        + " method)");
    }
}

package io.jangada.standby.follow;

import io.jangada.node.internal.runtime.Clock;
import io.jangada.standby.source.Source;
import io.jangada.standby.state.StandbyMachine;

import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * What the parts of a standby have of their member.
 *
 * @param random supplies the fencing tokens
 * @param pieceBytes about the size of one command
 */
public record FollowContext(
        StandbyHost host,
        StandbyMachine machine,
        Source source,
        Clock clock,
        InstantSource wallClock,
        LongSupplier random,
        int pieceBytes) {
    public static final int PIECE_BYTES = 256 << 10;

    static final String NO_SOURCE = "was started without --follow";

    /** The source's endpoints; empty if this member knows none. */
    String endpoints() {
        String assigned = machine.state().route().assigned();
        return assigned.isEmpty() ? source.configured() : assigned;
    }
}

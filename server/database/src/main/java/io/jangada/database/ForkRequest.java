package io.jangada.database;

import io.jangada.kv.Fork;
import io.jangada.kv.Histories;
import io.jangada.kv.History.Cause;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/**
 * What a tool leaves in a data directory whose cluster must begin a new history. The first leader
 * commits the {@link Fork}, so members that were restored one by one agree on it.
 *
 * @param token equal on all members that are to fork together, and different for any later request
 * @param jumps see {@link Fork#jumps}
 * @param unconfirmed see {@link Fork#unconfirmed}
 */
public record ForkRequest(Cause cause, long token, boolean jumps, long unconfirmed) {

    /** The cluster version from which members know histories. */
    public static final int CLUSTER_VERSION = 4;

    /** The cluster version from which members know {@link Fork.Jump#SHORT}. */
    public static final int SHORT_JUMP_CLUSTER_VERSION = 5;

    /** Gives a cluster its first history, unless it has one. */
    public static final ForkRequest FOUNDING = keep(Cause.FOUNDED, 0);

    public static ForkRequest jump(Cause cause, long token) {
        return new ForkRequest(cause, token, true, 0);
    }

    public static ForkRequest keep(Cause cause, long token) {
        return new ForkRequest(cause, token, false, 0);
    }

    /**
     * Returns this request with the unconfirmed revisions that an earlier one has yet to move.
     *
     * @param earlier the request that the directory had, if any
     * @param stored the histories of its store
     */
    public ForkRequest replacing(@Nullable ForkRequest earlier, Histories stored) {
        long inherited = earlier == null || earlier.isFulfilledBy(stored) ? 0 : earlier.unconfirmed;
        return new ForkRequest(cause, token, jumps, unconfirmed + inherited);
    }

    public boolean isFulfilledBy(Histories histories) {
        return cause == Cause.FOUNDED ? histories.current() != null : histories.hasToken(token);
    }

    public Fork toCommand(long historyId, long timeMillis, int clusterVersion) {
        Fork.Jump jump =
                clusterVersion >= SHORT_JUMP_CLUSTER_VERSION
                        ? Fork.Jump.SHORT
                        : Fork.Jump.MICROSECONDS;
        return new Fork(
                historyId, token, cause, timeMillis, jumps ? jump : Fork.Jump.NONE, unconfirmed);
    }

    /** One line of text. */
    public String encode() {
        return "%s %s %s %s"
                .formatted(
                        cause.name().toLowerCase(Locale.ROOT),
                        Long.toHexString(token),
                        jumps ? "jump" : "keep",
                        unconfirmed);
    }

    /**
     * @throws IllegalArgumentException if {@link #encode} has not written {@code text}
     */
    public static ForkRequest parse(String text) {
        String[] parts = text.split(" ", -1);
        if (parts.length != 4 || !parts[2].matches("jump|keep")) {
            throw new IllegalArgumentException("not a fork request: " + text);
        }
        return new ForkRequest(
                Cause.valueOf(parts[0].toUpperCase(Locale.ROOT)),
                Long.parseUnsignedLong(parts[1], 16),
                parts[2].equals("jump"),
                Long.parseLong(parts[3]));
    }
}

package io.jangada.node;

import io.jangada.raft.Message;

import java.util.ArrayList;
import java.util.List;

/**
 * Lets commands wait for one another where the state machine asks for it ({@link
 * StateMachine#linger}): a batch takes the same forces, messages and runs as a single command (Raft
 * thesis §10.2.2). To the protocol they only come later. Owned by the driver.
 *
 * <p>Whoever proposes only when the last command is applied would be slowed down for nothing. Such
 * commands come soon behind a batch, and then no more: so a wait is in vain unless something joins
 * in its second half, and after a few of those nobody waits for a while.
 *
 * <p>The driver comes by itself when a wait is over, so what is proposed meanwhile does not wake
 * it.
 */
final class Gathering {
    /** Commands, and bytes of forwarded ones, that are a batch at once. */
    static final int ENOUGH = 64;

    static final int ENOUGH_BYTES = 1 << 16;

    static final int IN_VAIN_MAX = 4;

    /** Nanoseconds without waits after so many in a row. */
    static final long PAUSE = 2_000_000_000L;

    private final List<Inbox.Received> forwards = new ArrayList<>();
    private int forwarded;
    private long forwardedBytes;

    /** When the last batch left, and how many nanoseconds later the next one may. */
    private long since;

    private long interval;

    /** How many commands were told to wait. */
    private int waiting;

    /** Whether the last look was within a wait, at whose end there has to be another. */
    private boolean open;

    private boolean forwardedSinceLook;
    private boolean waited;
    private boolean joinedLate;
    private int inVain;
    private long inVainAt;

    /** Whether these are commands of another member, and kept for the next batch. */
    boolean keeps(Inbox.Received received) {
        if (interval == 0 || !(received.frame().message() instanceof Message.Forward forward)) {
            return false;
        }
        forwards.add(received);
        forwardedSinceLook = true;
        // An empty one takes room, too.
        forwarded += Math.max(1, forward.sizes().count());
        forwardedBytes += forward.sizes().total();
        return true;
    }

    /**
     * Whether it is time for a batch of what is kept and so many of this member's {@code own}.
     *
     * @param youngest when the last of its own was proposed, which may be well before this look
     */
    boolean isDue(long now, int own, long youngest) {
        int count = own + forwarded;
        // Not what is left of an earlier batch, which nobody took.
        if (count > waiting && (forwardedSinceLook || youngest - since >= 0)) {
            long left = left(forwardedSinceLook ? now : youngest);
            waited |= left > 0;
            joinedLate |= (waiting > 0 || own > 1) && left < interval / 2;
        }
        forwardedSinceLook = false;
        if (count > 0 && (left(now) <= 0 || count >= ENOUGH || forwardedBytes >= ENOUGH_BYTES)) {
            return true;
        }
        waiting = count;
        return false;
    }

    /**
     * The batch that is due leaves, and the next one {@code linger} nanoseconds later.
     *
     * @return what was kept, in the order in which it came
     */
    List<Inbox.Received> release(long now, long linger) {
        if (waited) {
            inVain = joinedLate ? 0 : inVain + 1;
            inVainAt = now;
        } else if (now - inVainAt >= PAUSE) {
            inVain = 0;
        }
        since = now;
        interval = inVain < IN_VAIN_MAX ? linger : 0;
        waiting = 0;
        waited = false;
        joinedLate = false;
        List<Inbox.Received> kept = List.copyOf(forwards);
        forwards.clear();
        forwarded = 0;
        forwardedBytes = 0;
        return kept;
    }

    /** At the end of a look: so many more commands would only wait until {@link #untilDue}. */
    int room(long now) {
        open = left(now) > 0;
        return open ? ENOUGH - 1 - waiting : 0;
    }

    /** Nanoseconds until the wait is over; {@link Long#MAX_VALUE} where there is none. */
    long untilDue(long now) {
        return open ? left(now) : Long.MAX_VALUE;
    }

    private long left(long now) {
        return interval == 0 ? 0 : interval - (now - since);
    }
}

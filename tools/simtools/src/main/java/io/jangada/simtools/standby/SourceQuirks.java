package io.jangada.simtools.standby;

import io.jangada.kv.KeyValue;
import io.jangada.kv.store.Store;
import io.jangada.sim.chance.Choice;

/**
 * How a source differs from a plain one in what it tells a standby.
 *
 * @param dropsDeletes whether it leaves out the deletes of its compact revision
 * @param hasExactAuthVersion false for etcd 3.4, which has no auth revision to ask for
 * @param opensBehindFence whether an alarm ends its checks of administrative calls
 * @param responseEventsMax the most events that a response may have
 * @param revisionsPerPass see {@link SourceConnection.Costs#revisionsPerPass}
 */
record SourceQuirks(
        boolean dropsDeletes,
        boolean hasExactAuthVersion,
        boolean opensBehindFence,
        long responseEventsMax,
        int revisionsPerPass,
        long spoolBytesMax) {
    static final SourceQuirks NONE =
            new SourceQuirks(false, true, false, Long.MAX_VALUE, 0, Long.MAX_VALUE);

    static SourceQuirks ofEtcd(Choice choice) {
        return new SourceQuirks(
                choice.happens(0.7),
                choice.happens(0.5),
                choice.happens(0.15),
                choice.happens(0.5) ? choice.between(10, 60) : Long.MAX_VALUE,
                choice.happens(0.5) ? (int) choice.between(1, 4) : 0,
                choice.happens(0.3) ? choice.spread(256, 8 << 10) : Long.MAX_VALUE);
    }

    /** Whether etcd's compaction has removed this event, although its revision stays readable. */
    boolean drops(KeyValue event, Store store) {
        return dropsDeletes
                && event.isTombstone()
                && event.modRevision() == store.compactRevision();
    }
}

package io.jangada.kv.watch;

import io.jangada.kv.internal.view.EventCursor;
import io.jangada.kv.internal.view.StoreHistory;

/**
 * Where the events of one {@link EventFilter} are among the changes of a large revision. A delete
 * and a lease revocation write in key order, so other changes lie between the first and the last
 * only if a transaction wrote them.
 *
 * @param storeIdentity the {@link StoreHistory#identity} of the store in which the location is
 *     valid
 * @param first the place of the first event
 * @param changes the number of changes from the first event to the last
 * @param count the number of events, at least 1
 */
record EventLocation(Object storeIdentity, EventCursor.Mark first, long changes, long count) {
    long revision() {
        return first.revision();
    }
}

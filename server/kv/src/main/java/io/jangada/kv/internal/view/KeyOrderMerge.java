package io.jangada.kv.internal.view;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.EventOrder;
import io.jangada.kv.Key;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.internal.disk.ChangeCursor;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Reads the changes of one revision in key order, without holding them all. Each operation writes
 * its keys in ascending order, so a revision is at most as many sorted runs as its command has
 * operations, and this class merges those. Changes of one key stay in write order.
 */
public final class KeyOrderMerge {

    private static final Comparator<Run> ORDER =
            Comparator.comparing((Run run) -> run.next.key())
                    .thenComparingLong(run -> run.position);

    /** Changes with ascending keys, from {@code position} in the revision up to {@code end}. */
    private static final class Run {
        final ChangeCursor cursor;
        KeyVersion next;
        long position;
        long end;

        Run(ChangeCursor cursor, KeyVersion next, long position) {
            this.cursor = cursor;
            this.next = next;
            this.position = position;
        }
    }

    private final PriorityQueue<Run> runs = new PriorityQueue<>(1, ORDER);
    private final long revision;
    private final long size;

    /** Moves {@code changes}, which must be at the first change of a revision, past the last. */
    public KeyOrderMerge(ChangeCursor changes) {
        KeyVersion change = requireNonNull(changes.peek());
        revision = change.modRevision();
        Run run = new Run(changes.fork(), change, 0);
        runs.add(run);
        Key last = change.key();
        long position = 0;
        for (; change != null && change.modRevision() == revision; change = changes.peek()) {
            if (change.key().compareTo(last) < 0) {
                run = new Run(changes.fork(), change, position);
                runs.add(run);
            }
            run.end = ++position;
            last = change.key();
            changes.advance();
        }
        size = position;
        runs.forEach(each -> each.cursor.shareReadAhead(runs.size()));
    }

    /** The number of changes in the revision. */
    public long size() {
        return size;
    }

    /** The next change; null after the last. */
    public @Nullable KeyVersion peek() {
        Run first = runs.peek();
        return first == null ? null : first.next;
    }

    /** Moves past the next change, and returns the one after it; null if there is none. */
    public @Nullable KeyVersion advance() {
        Run first = runs.remove();
        if (++first.position < first.end) {
            first.cursor.advance();
            first.next = requireNonNull(first.cursor.peek());
            runs.add(first);
        }
        return peek();
    }

    /**
     * Returns the order in which the {@code included} changes were written; null if that is key
     * order. Call it instead of reading the changes.
     */
    public @Nullable EventOrder writeOrder(Predicate<KeyVersion> included) {
        if (runs.size() == 1) {
            return null;
        }
        EventOrder.Builder order = new EventOrder.Builder();
        for (KeyVersion change = peek(); change != null; change = advance()) {
            if (included.test(change)) {
                order.add(runs.element().position);
            }
        }
        return order.build(revision);
    }
}

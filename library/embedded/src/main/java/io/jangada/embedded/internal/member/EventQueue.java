package io.jangada.embedded.internal.member;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Delivers events to one listener, in order and one at a time. Thread-safe, and never blocks. */
public final class EventQueue<L> {
    static final int CAPACITY = 1024;

    /**
     * An event supersedes the earlier ones of its kind.
     *
     * @param name the listener's method with its input, for the log
     */
    public record Event<L>(Object kind, String name, Consumer<L> call) {}

    private final L listener;
    private final Executor executor;
    private final System.Logger log;

    // Guarded by this.
    private final ArrayDeque<Event<L>> waiting = new ArrayDeque<>();
    private boolean draining;
    private int skipped;

    /** Above the capacity only while the latest events of all kinds would fill half of it. */
    private int limit = CAPACITY;

    /** The executor must neither block nor run a task on the calling thread. */
    public EventQueue(L listener, Executor executor, System.Logger log) {
        this.log = log;
        this.listener = listener;
        this.executor = executor;
    }

    public synchronized void add(Event<L> event) {
        waiting.add(event);
        if (waiting.size() > limit) {
            dropSuperseded();
            limit = Math.max(CAPACITY, 2 * waiting.size());
        }
        if (!draining) {
            draining = true;
            executor.execute(this::drain);
        }
    }

    private void dropSuperseded() {
        Set<Object> seen = new HashSet<>();
        for (Iterator<Event<L>> newestFirst = waiting.descendingIterator();
                newestFirst.hasNext(); ) {
            if (!seen.add(newestFirst.next().kind())) {
                newestFirst.remove();
                skipped++;
            }
        }
    }

    private void drain() {
        while (true) {
            Event<L> event;
            int missed;
            synchronized (this) {
                event = waiting.poll();
                if (event == null) {
                    draining = false;
                    limit = CAPACITY;
                    return;
                }
                missed = skipped;
                skipped = 0;
            }
            if (missed > 0) {
                log.log(Level.WARNING, "a slow listener skips " + missed + " superseded events");
            }
            try {
                event.call().accept(listener);
            } catch (Throwable thrown) { // Even after an Error, the later events must arrive.
                log.log(
                        Level.WARNING,
                        "the listener %s threw in %s"
                                .formatted(listener.getClass().getName(), event.name()),
                        thrown);
            }
        }
    }
}

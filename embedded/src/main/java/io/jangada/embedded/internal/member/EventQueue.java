package io.jangada.embedded.internal.member;

import io.jangada.embedded.RaftListener;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Delivers events to one listener, in order and one at a time. Thread-safe, and never blocks. */
final class EventQueue {
    static final int CAPACITY = 1024;

    /** An event supersedes the earlier ones of its kind. */
    enum Kind {
        MEMBERSHIP,
        ROLE,
        REMOVED,
        APPLY_FAILED,
        FAILED
    }

    record Event(Kind kind, Consumer<RaftListener> call) {}

    private final RaftListener listener;
    private final Executor executor;
    private final System.Logger log;

    // Guarded by this.
    private final ArrayDeque<Event> waiting = new ArrayDeque<>();
    private boolean draining;
    private int skipped;

    /** The executor must neither block nor run a task on the calling thread. */
    EventQueue(RaftListener listener, Executor executor, System.Logger log) {
        this.log = log;
        this.listener = listener;
        this.executor = executor;
    }

    synchronized void add(Event event) {
        waiting.add(event);
        if (waiting.size() > CAPACITY) {
            dropSuperseded();
        }
        if (!draining) {
            draining = true;
            executor.execute(this::drain);
        }
    }

    private void dropSuperseded() {
        Set<Kind> seen = EnumSet.noneOf(Kind.class);
        for (Iterator<Event> newestFirst = waiting.descendingIterator(); newestFirst.hasNext(); ) {
            if (!seen.add(newestFirst.next().kind())) {
                newestFirst.remove();
                skipped++;
            }
        }
    }

    private void drain() {
        while (true) {
            Event event;
            int missed;
            synchronized (this) {
                event = waiting.poll();
                if (event == null) {
                    draining = false;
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
                log.log(Level.WARNING, "a listener threw an exception", thrown);
            }
        }
    }
}

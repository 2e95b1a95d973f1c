package io.jangada.simtools.load.database;

import io.jangada.kv.Event;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.watch.Watcher;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.load.ViolationReporter;
import io.jangada.simtools.model.StoreModel;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One watch on one member, checked against the model (I19): every event of the span arrives once,
 * in revision order and in whole revisions, and nothing that a compaction has discarded arrives.
 * The order of events within one revision is not checked here, because it is part of the members'
 * snapshots, which must be equal (I13).
 */
final class CheckedWatch implements Watcher.Listener {
    private static final Comparator<Event> BY_REVISION =
            Comparator.comparingLong(event -> event.kv().modRevision());

    private final Supplier<StoreModel> member;
    private final ViolationReporter reporter;
    private final KeyRange keyRange;
    private final long startRevision;
    private final long compactRevisionAtStart;
    private final BooleanSupplier hasRoom;
    private final Watcher watcher;

    /** All events below this revision have arrived. */
    private long nextRevision;

    /** The client's own lower bound of {@link #nextRevision}, from events and progress reports. */
    private long resumeRevision;

    private boolean paused;
    private long cancelledAt;

    /**
     * @param member the model at the member's current applied index
     * @param hasRoom asked once for each batch; false refuses the batch and pauses the watch
     */
    CheckedWatch(
            Supplier<StoreModel> member,
            ViolationReporter reporter,
            KeyRange keyRange,
            long startRevision,
            BooleanSupplier hasRoom) {
        this.member = member;
        this.reporter = reporter;
        this.keyRange = keyRange;
        this.startRevision = startRevision;
        this.compactRevisionAtStart = member.get().compactRevision();
        this.hasRoom = hasRoom;
        this.watcher = new Watcher(keyRange, startRevision, this);
        this.nextRevision = startRevision;
        this.resumeRevision = startRevision;
    }

    Watcher watcher() {
        return watcher;
    }

    /** The revision from which a client continues after it loses this watch. */
    long resumeRevision() {
        return Math.max(resumeRevision, cancelledAt);
    }

    boolean isCancelled() {
        return cancelledAt != 0;
    }

    boolean isPaused() {
        return paused;
    }

    void unpause() {
        paused = false;
    }

    @Override
    public boolean events(List<Event> events, long revision) {
        StoreModel model = member.get();
        long last = events.getLast().kv().modRevision();
        if (paused || isCancelled()) {
            fail("receives events while it is paused or cancelled");
        } else if (last > revision || revision > model.revision()) {
            fail("receives revision %d under the header revision %d".formatted(last, revision));
        } else if (!events.equals(events.stream().sorted(BY_REVISION).toList())) {
            fail("receives revisions out of order: " + events);
        } else if (events.getFirst().kv().modRevision() < compactRevisionAtStart) {
            fail("receives an event from below the compaction revision: " + events.getFirst());
        } else {
            compare(events, model.events(keyRange, nextRevision, last), model.compactRevision());
        }
        if (!hasRoom.getAsBoolean()) {
            paused = true;
            reporter.count(DatabaseCase.WATCH_PAUSED_BY_BACKPRESSURE);
            return false;
        }
        nextRevision = last + 1;
        resumeRevision = nextRevision;
        reporter.count(DatabaseCase.WATCH_EVENTS_DELIVERED);
        return true;
    }

    private void compare(List<Event> events, List<Event> expected, long compactRevision) {
        List<Event> sorted =
                events.stream()
                        .sorted(BY_REVISION.thenComparing(event -> event.kv().key()))
                        .toList();
        List<KeyValue> versions = sorted.stream().map(Event::kv).toList();
        List<KeyValue> expectedVersions = expected.stream().map(Event::kv).toList();
        reporter.compare("I19", versions, expectedVersions, "the next batch of", this);
        for (int i = 0; i < sorted.size() && versions.equals(expectedVersions); i++) {
            comparePrevious(sorted.get(i), expected.get(i).prev(), compactRevision);
        }
    }

    /**
     * The previous version belongs to the revision before the event. It must be hidden if that was
     * compacted before the watch started, and may be hidden if it was compacted since.
     */
    private void comparePrevious(Event event, @Nullable KeyValue previous, long compactRevision) {
        long revision = event.kv().modRevision();
        if (previous != null && revision == compactRevisionAtStart) {
            reporter.count(DatabaseCase.WATCH_EVENT_AT_COMPACTION_REVISION);
        }
        boolean hidden =
                revision <= compactRevisionAtStart
                        || (revision <= compactRevision && event.prev() == null);
        KeyValue expected = hidden ? null : previous;
        reporter.compare("I19", event.prev(), expected, "in", this, "the prev_kv of", event.kv());
    }

    @Override
    public void compacted(long compactRevision) {
        if (compactRevision != member.get().compactRevision() || compactRevision <= nextRevision) {
            fail("is cancelled by a compaction at revision " + compactRevision);
        }
        cancelledAt = compactRevision;
        reporter.count(DatabaseCase.WATCH_CANCELLED_BY_COMPACTION);
    }

    /** Checks a progress report, which promises that all events up to {@code revision} arrived. */
    void progress(long revision) {
        if (revision < resumeRevision - 1 || revision > member.get().revision()) {
            fail("receives a progress report for revision " + revision);
            return;
        }
        checkCompleteThrough(revision);
        resumeRevision = revision + 1;
        reporter.count(DatabaseCase.WATCH_PROGRESS_REPORTED);
    }

    /** Called when the watch thread has no more work, so no event may be outstanding. */
    void checkCaughtUp() {
        if (paused || isCancelled()) {
            return;
        }
        if (startRevision < compactRevisionAtStart) {
            fail("is not cancelled, although its start is compacted");
        }
        checkCompleteThrough(member.get().revision());
    }

    private void checkCompleteThrough(long revision) {
        List<Event> missing = member.get().events(keyRange, nextRevision, revision);
        if (!missing.isEmpty()) {
            fail("has not received " + missing.getFirst());
        }
        nextRevision = Math.max(nextRevision, revision + 1);
    }

    private void fail(String predicate) {
        reporter.violation("I19", this + " " + predicate);
    }

    @Override
    public String toString() {
        return "the watch of %s (start %d, next %d, compaction revision %d)"
                .formatted(keyRange, startRevision, nextRevision, member.get().compactRevision());
    }
}

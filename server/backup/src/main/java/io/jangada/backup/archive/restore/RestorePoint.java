package io.jangada.backup.archive.restore;

import io.jangada.backup.archive.timeline.Moment;

import java.time.Instant;

/** The moment that a restore is asked for. */
public sealed interface RestorePoint {
    /** Whether a restore includes the change that led to {@code moment}. */
    boolean includes(Moment moment);

    /** Whether a restore may stop at {@code moment} without having seen a later one. */
    boolean isReachedBy(Moment moment);

    /** The end of the backup. */
    record Latest() implements RestorePoint {
        @Override
        public boolean includes(Moment moment) {
            return true;
        }

        @Override
        public boolean isReachedBy(Moment moment) {
            return false;
        }

        @Override
        public String toString() {
            return "the newest moment";
        }
    }

    /** The last moment at a revision. Changes of users, roles and leases raise none. */
    record AtRevision(long revision) implements RestorePoint {
        @Override
        public boolean includes(Moment moment) {
            return moment.revision() <= revision;
        }

        @Override
        public boolean isReachedBy(Moment moment) {
            return moment.revision() == revision;
        }

        @Override
        public String toString() {
            return "revision " + revision;
        }
    }

    /** The end of a span, reached from the span's first full backup and through every hash. */
    record EndOf(TimelineReport.Span span) implements RestorePoint {
        @Override
        public boolean includes(Moment moment) {
            return moment.index() <= span.last().index();
        }

        @Override
        public boolean isReachedBy(Moment moment) {
            return moment.index() == span.last().index();
        }

        @Override
        public String toString() {
            return span.last().toString();
        }
    }

    /** Everything that was applied up to a time. */
    record AtTime(Instant time) implements RestorePoint {
        @Override
        public boolean includes(Moment moment) {
            return !moment.time().isAfter(time);
        }

        @Override
        public boolean isReachedBy(Moment moment) {
            return moment.time().equals(time);
        }

        @Override
        public String toString() {
            return time.toString();
        }
    }
}

package io.jangada.cli.revert;

import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.LineBuffer;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

/** Prints a revert in one output format, a line at a time. Lines are buffered until a flush. */
abstract class RevertPrinter {

    /** Why a key is left as it is. */
    enum SkipReason {
        CHANGED,
        LEASE_GONE,
        TOO_LARGE
    }

    private final LineBuffer lines;

    RevertPrinter(CommandConsole console) {
        this.lines = new LineBuffer(console);
    }

    abstract void start(long baseRevision, long toRevision);

    /**
     * Prints one key of the difference.
     *
     * @param current the key at the base revision; null if it did not exist
     * @param goneLease the lease that the write leaves out; 0 for none
     */
    abstract void change(@Nullable KeyValue current, KeyWrite write, long goneLease);

    abstract void skipped(KeyWrite write, SkipReason reason);

    /** Reports that a lease has ended after the difference was printed, and is left out. */
    abstract void detached(KeyWrite write);

    /**
     * Ends the difference.
     *
     * @param pinFlags the flags with which another run computes the same difference
     */
    abstract void planned(RevertTotals totals, String pinFlags);

    abstract void applied(RevertTotals totals);

    final void line(String text) {
        lines.line(text);
    }

    final void flush() {
        lines.flush();
    }
}

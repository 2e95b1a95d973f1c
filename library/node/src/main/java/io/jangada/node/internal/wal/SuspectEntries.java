package io.jangada.node.internal.wal;

import io.jangada.raft.Entries;

/**
 * Tracks the suspect entries (corrupt, but possibly acknowledged) that a leader has not yet resent.
 * These come from a corrupt last batch that may have been acknowledged. Owned by the Raft thread.
 *
 * <p>A suspect entry stays in the log until it is replaced. An entry that the leader resends
 * unchanged is appended as a replacement, without a truncation. Truncating first would lose the
 * later suspect entries, or all of them if the power failed before the append.
 */
public final class SuspectEntries {
    private Entries remaining;

    /** From this index on, only a leader's resend ends the suspicion. */
    private long resendFrom;

    public SuspectEntries(Entries log, long suspectFrom, long resendFrom) {
        this.remaining = log.from(suspectFrom);
        this.resendFrom = resendFrom;
    }

    /** The first suspect index, or {@link Long#MAX_VALUE}. */
    public long first() {
        return remaining.isEmpty() ? Long.MAX_VALUE : remaining.first();
    }

    /** Whether {@link #trustUpTo} would return {@code index}. */
    public boolean mayTrustUpTo(long index) {
        return index >= first() && index <= remaining.last() && index < resendFrom;
    }

    /**
     * Ends the suspicion of the entries up to {@code index}, as far as damaged entries are its only
     * cause.
     *
     * @return the last entry that was suspect and no longer is; 0 if there is none
     */
    public long trustUpTo(long index) {
        long trusted = Math.min(Math.min(index, resendFrom - 1), remaining.last());
        if (trusted < first()) {
            return 0;
        }
        remaining = remaining.from(trusted + 1);
        return trusted;
    }

    /**
     * How many leading entries of {@code sent} repeat the next suspect entries with the same terms.
     */
    public int countReplaced(Entries sent) {
        if (sent.first() != remaining.first()) {
            return 0;
        }
        int count = 0;
        for (long index = sent.first(); index <= Math.min(sent.last(), remaining.last()); index++) {
            if (sent.term(index) != remaining.term(index)) {
                break;
            }
            count++;
        }
        return count;
    }

    /** Clears all suspicion; the log is empty and continues after {@code index}. */
    public void reset(long index) {
        remaining = Entries.none(index + 1);
    }

    /**
     * Notes that {@code sent} were appended, of which the first {@code repaired} replaced suspect
     * entries.
     */
    public void onAppended(Entries sent, int repaired) {
        if (repaired > 0 && repaired == sent.count()) {
            remaining = remaining.from(sent.last() + 1);
            resendFrom = remaining.first(); // A replacement hides the later records from reads.
        } else if (sent.first() <= remaining.last()) {
            remaining = Entries.none(sent.last() + 1);
        }
    }
}

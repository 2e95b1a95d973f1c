package io.jangada.cli.revert;

/** The counts that a revert reports. Only the command's thread uses them. */
final class RevertTotals {
    /** The difference, as computed at the base revision. */
    long creates;

    long updates;
    long deletes;
    long unchanged;
    long plannedTransactions;

    /** Keys that are left as they are, whether the difference or a write has found the reason. */
    long skipped;

    /** What the writes have done. */
    long reverted;

    long alreadyReverted;
    long transactions;

    /** The revision of the last transaction; 0 before the first. */
    long revision;

    long writes() {
        return creates + updates + deletes;
    }
}

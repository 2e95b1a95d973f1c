package io.jangada.kv;

import java.util.List;

/**
 * Rewrites a client's request so that nothing succeeds on the strength of a lost revision, which is
 * one that only another history has handed out. The result is an ordinary request, so a member of
 * any release applies it alike. {@code kv/DESIGN.md} gives the reasons for each rule.
 *
 * <p>A store that lags may take a recent revision for a lost one. If {@link #areNamedBy} is true,
 * make a linearizable read and then call {@link #guard} on a new instance.
 *
 * @param current the store's revision
 */
public record LostRevisions(Histories histories, long current) {

    /** The store refuses it as {@link Refusal#COMPACTED}, whatever its state. */
    private static final Compact REFUSED_COMPACTION = new Compact(-1);

    /** Whether {@link #guard} would change {@code request}, a {@link Command} or a range. */
    public boolean areNamedBy(Object request) {
        return switch (request) {
            case Compact compact -> histories.gapAt(compact.revision()) != null;
            case Range range -> findLostBound(range.filter()) != 0;
            case Txn txn ->
                    areNamedByAny(txn.compares())
                            || areNamedByAny(txn.success())
                            || areNamedByAny(txn.failure());
            case Compare compare -> hasLostOperand(compare);
            default -> false;
        };
    }

    private boolean areNamedByAny(List<?> parts) {
        for (int i = 0; i < parts.size(); i++) {
            if (areNamedBy(parts.get(i))) {
                return true;
            }
        }
        return false;
    }

    public Command guard(Command command) {
        return switch (command) {
            case Compact compact when areNamedBy(compact) -> REFUSED_COMPACTION;
            case Txn txn when areNamedBy(txn) -> guardTxn(txn);
            default -> command;
        };
    }

    public Operation guardOperation(Operation operation) {
        return switch (operation) {
            case Range range when areNamedBy(range) ->
                    refusedRead(range, findLostBound(range.filter()));
            case Txn txn when areNamedBy(txn) -> guardTxn(txn);
            default -> operation;
        };
    }

    private Txn guardTxn(Txn txn) {
        for (Compare compare : txn.compares()) {
            // False would tell the client that nothing has changed, so neither branch may run.
            if (compare.relation() != Compare.Relation.LESS && hasLostOperand(compare)) {
                Range refused = refusedRead(Range.of(compare.keyRange()), compare.number());
                return new Txn(List.of(), List.of(refused), List.of());
            }
        }
        return new Txn(
                txn.compares().stream()
                        .map(each -> hasLostOperand(each) ? alwaysFalse(each.keyRange()) : each)
                        .toList(),
                txn.success().stream().map(this::guardOperation).toList(),
                txn.failure().stream().map(this::guardOperation).toList());
    }

    /** The store refuses this read, however far it has advanced by then. */
    private Range refusedRead(Range range, long lost) {
        return range.at(lost > current ? Long.MAX_VALUE : lost);
    }

    private static Compare alwaysFalse(KeyRange keyRange) {
        return Compare.of(keyRange, Compare.Target.VERSION, Compare.Relation.LESS, 0);
    }

    private boolean hasLostOperand(Compare compare) {
        if (compare.target() != Compare.Target.MOD && compare.target() != Compare.Target.CREATE) {
            return false;
        }
        return switch (compare.relation()) {
            case EQUAL -> false; // No key has a lost revision, so the compare fails as it is.
            case NOT_EQUAL -> isLost(compare.number());
            case LESS -> isLostLimit(compare.number(), -1);
            case GREATER -> isLostLimit(compare.number(), 1);
        };
    }

    /** Returns 0 if the filter has none. */
    private long findLostBound(Range.Filter filter) {
        if (isLostLimit(filter.minModRevision(), -1)) {
            return filter.minModRevision();
        }
        if (isLostLimit(filter.minCreateRevision(), -1)) {
            return filter.minCreateRevision();
        }
        if (isLostLimit(filter.maxModRevision(), 1)) {
            return filter.maxModRevision();
        }
        return isLostLimit(filter.maxCreateRevision(), 1) ? filter.maxCreateRevision() : 0;
    }

    /**
     * A limit lies between {@code revision} and its neighbour on {@code side}. The client may have
     * seen either, as in {@code mod_revision < seen + 1}, so both must be lost.
     */
    private boolean isLostLimit(long revision, int side) {
        return isLost(revision) && isLost(revision + side);
    }

    private boolean isLost(long revision) {
        return histories.gapAt(revision) != null || Fork.isFromLaterJump(revision, current);
    }
}

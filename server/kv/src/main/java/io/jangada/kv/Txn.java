package io.jangada.kv;

import java.util.List;

/**
 * A transaction: executes {@code success} if all compares are true and {@code failure} otherwise,
 * in order and in one revision. The result is a {@link Result.TxnResult}.
 */
public record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure)
        implements Command, Operation {

    public Txn {
        compares = List.copyOf(compares);
        success = List.copyOf(success);
        failure = List.copyOf(failure);
    }

    /**
     * Whether both branches only read, so that {@code Store.txn} can execute it without a log
     * entry. A nested transaction always counts as a write.
     */
    public boolean isReadOnly() {
        return hasOnlyRanges(success) && hasOnlyRanges(failure);
    }

    private static boolean hasOnlyRanges(List<Operation> branch) {
        for (Operation operation : branch) {
            if (!(operation instanceof Range)) {
                return false;
            }
        }
        return true;
    }
}

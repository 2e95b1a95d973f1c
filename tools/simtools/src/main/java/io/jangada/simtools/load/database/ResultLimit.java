package io.jangada.simtools.load.database;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Result;
import io.jangada.kv.store.ResultBudget;
import io.jangada.sim.chance.Choice;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.load.ViolationReporter;

import java.util.List;

/** The byte limit on one result, and the check that the store keeps to it. */
record ResultLimit(long bytesMax) {
    /** Only the largest transactions exceed this. */
    static final ResultLimit USUAL = new ResultLimit(128 << 10);

    /** What a pair counts in addition to its key and value. */
    private static final int PAIR_OVERHEAD_BYTES = 256;

    /** One limit in five has room for a few pairs at most. */
    static ResultLimit draw(Choice choice) {
        return choice.happens(0.2) ? new ResultLimit(choice.below(2048)) : USUAL;
    }

    ResultBudget newBudget() {
        return new ResultBudget(bytesMax, Long.MAX_VALUE);
    }

    /**
     * A result that fits must equal the model's. A larger one must be cut to the limit and marked
     * as incomplete, and must still name the right revision.
     */
    void check(
            ViolationReporter reporter,
            Object request,
            Result result,
            ResultBudget budget,
            Result model) {
        if (bytes(result) > bytesMax) {
            reporter.violation(
                    "I22",
                    "the result of %s has %d bytes, but the limit is %d"
                            .formatted(request, bytes(result), bytesMax));
        }
        boolean tooLarge = bytes(model) > bytesMax;
        if (tooLarge
                && model instanceof Result.Answer whole
                && result instanceof Result.Answer cut) {
            reporter.compare("I17", cut.revision(), whole.revision(), "the revision of", request);
            reporter.count(DatabaseCase.RESULT_OVER_LIMIT);
        } else {
            reporter.compare("I17", result, model, "the result of", request);
        }
        reporter.compare("I17", budget.isExceeded(), tooLarge, "the over-limit flag of", request);
    }

    private static long bytes(Result result) {
        return switch (result) {
            case Result.PutResult(var revision, KeyValue prev) when prev != null ->
                    bytes(List.of(prev));
            case Result.DeleteResult delete -> bytes(delete.prevs());
            case Result.RangeResult range -> bytes(range.kvs());
            case Result.TxnResult txn -> txn.results().stream().mapToLong(ResultLimit::bytes).sum();
            default -> 0;
        };
    }

    private static long bytes(List<KeyValue> pairs) {
        return pairs.stream()
                .mapToLong(kv -> PAIR_OVERHEAD_BYTES + kv.key().size() + kv.value().size())
                .sum();
    }
}

package io.jangada.sim.internal.history;

import java.util.List;
import java.util.function.Function;

/** Computes the response of a single, unreplicated store that executes one request at a time. */
final class SequentialStore {
    private SequentialStore() {}

    /**
     * Returns the response of a store at {@code revision} whose keys are given by {@code current}.
     */
    static Response respond(Request request, Function<String, Read> current, long revision) {
        return switch (request) {
            case Request.Put ignored -> Response.written(revision + 1);
            case Request.Get get -> Response.read(revision, current.apply(get.key()));
            case Request.Delete delete -> {
                int keys = current.apply(delete.key()).value() == null ? 0 : 1;
                yield Response.deleted(revision + keys, keys);
            }
            case Request.Txn txn -> {
                List<Condition> conditions = txn.conditions();
                if (conditions.stream().allMatch(each -> each.holds(current.apply(each.key())))) {
                    yield Response.written(txn.then().isEmpty() ? revision : revision + 1);
                }
                yield Response.failed(revision, txn.otherwise().stream().map(current).toList());
            }
        };
    }
}

package io.jangada.simtools.load;

import io.jangada.kv.Command;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.store.Store;
import io.jangada.sim.internal.history.CommittedRevision;
import io.jangada.sim.internal.history.Condition;
import io.jangada.sim.internal.history.KeyChange;
import io.jangada.sim.internal.history.Read;
import io.jangada.sim.internal.history.Request;
import io.jangada.sim.internal.history.Response;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts between the requests and responses of a history and the commands and results of the
 * store.
 */
final class HistoryMapper {
    private HistoryMapper() {}

    static Command command(Request request) {
        return switch (request) {
            case Request.Put put -> put(put);
            case Request.Delete delete -> new DeleteRange(keyRange(delete.key()), false);
            case Request.Txn txn -> {
                List<Compare> compares =
                        txn.conditions().stream().map(HistoryMapper::compare).toList();
                List<Operation> then = new ArrayList<>();
                txn.then().forEach(one -> then.add(put(one)));
                List<Operation> otherwise = new ArrayList<>();
                txn.otherwise().forEach(key -> otherwise.add(Range.of(keyRange(key))));
                yield new Txn(compares, then, otherwise);
            }
            case Request.Get get ->
                    throw new IllegalArgumentException(get + " is a read and has no command");
        };
    }

    private static Put put(Request.Put put) {
        return Put.of(Key.of(put.key()), Value.of(put.value()));
    }

    static KeyRange keyRange(String key) {
        return KeyRange.of(Key.of(key));
    }

    private static Compare compare(Condition condition) {
        return Compare.of(
                keyRange(condition.key()),
                Compare.Target.MOD,
                Compare.Relation.EQUAL,
                condition.revision());
    }

    static Response response(Request request, Result result) {
        return switch (result) {
            case Result.PutResult put -> Response.written(put.revision());
            case Result.DeleteResult delete ->
                    Response.deleted(delete.revision(), (int) delete.deleted());
            case Result.RangeResult range ->
                    Response.read(range.revision(), read(request.keys().getFirst(), range));
            case Result.TxnResult txn when txn.succeeded() -> Response.written(txn.revision());
            case Result.TxnResult txn when request instanceof Request.Txn sent -> failed(sent, txn);
            default ->
                    throw new IllegalStateException(
                            request + " received an unexpected result: " + result);
        };
    }

    private static Response failed(Request.Txn txn, Result.TxnResult result) {
        List<Read> reads = new ArrayList<>();
        for (int i = 0; i < result.results().size(); i++) {
            if (result.results().get(i) instanceof Result.RangeResult range) {
                reads.add(read(txn.otherwise().get(i), range));
            }
        }
        return Response.failed(result.revision(), reads);
    }

    private static Read read(String key, Result.RangeResult range) {
        if (range.kvs().isEmpty()) {
            return Read.absent(key);
        }
        KeyValue found = range.kvs().getFirst();
        return new Read(key, text(found.value()), found.modRevision());
    }

    private static String text(Value value) {
        return StandardCharsets.UTF_8.decode(value.buffer()).toString();
    }

    /** Returns the changes of the newest revision of {@code store}. */
    static CommittedRevision commit(Store store, long revision) {
        List<KeyChange> changes = new ArrayList<>();
        Range.Filter changed = new Range.Filter(revision, revision, 0, 0);
        List<KeyValue> now = all(store, Range.of(KeyRange.ALL).filter(changed));
        now.forEach(kv -> changes.add(new KeyChange(name(kv), text(kv.value()))));
        if (now.isEmpty()) {
            // No key was put, so the revision deleted keys: those that only the previous revision
            // has.
            List<KeyValue> left = all(store, Range.of(KeyRange.ALL));
            for (KeyValue before : all(store, Range.of(KeyRange.ALL).at(revision - 1))) {
                if (left.stream().noneMatch(kv -> kv.key().equals(before.key()))) {
                    changes.add(new KeyChange(name(before), null));
                }
            }
        }
        return new CommittedRevision(revision, changes);
    }

    private static List<KeyValue> all(Store store, Range range) {
        return switch (store.range(range)) {
            case Result.RangeResult found -> found.kvs();
            case Result other ->
                    throw new IllegalStateException("a range request failed: " + other);
        };
    }

    private static String name(KeyValue kv) {
        return StandardCharsets.UTF_8.decode(kv.key().buffer()).toString();
    }

    /** Returns a digest of the parts of a result that all members must agree on. */
    static long digest(Result result) {
        return switch (result) {
            case Result.PutResult put -> 31 * put.revision() + 1;
            case Result.DeleteResult delete -> 31 * (31 * delete.revision() + delete.deleted()) + 2;
            case Result.RangeResult range -> 31 * range.count() + range.kvs().hashCode() + 3;
            case Result.CompactResult compact -> 31 * compact.revision() + 4;
            case Result.Done lease -> 31 * lease.revision() + 7;
            case Result.TxnResult txn -> {
                long digest = 31 * txn.revision() + (txn.succeeded() ? 5 : 6);
                for (Result.Answer answer : txn.results()) {
                    digest = 31 * digest + digest(answer);
                }
                yield digest;
            }
            case Refusal refusal -> refusal.name().hashCode();
        };
    }
}

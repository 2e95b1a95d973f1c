package io.jangada.database;

import io.jangada.database.internal.codec.ResultFormat;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.node.session.ResultCodec;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;

import java.util.List;

/**
 * Encodes the database's results for the retries of client sessions; {@code database/DESIGN.md}
 * gives the format. Thread-safe.
 *
 * <p>A summary is an encoded result too, so {@link #decode} reads it. It is the whole result if
 * that fits, as a refusal or a plain put always does, and otherwise {@linkplain #withoutResponse
 * the revision and the branch taken}.
 */
public final class DatabaseResultCodec implements ResultCodec<Result> {
    /**
     * The most key-value pairs in a cached result. A {@link io.jangada.kv.store.ResultBudget} must
     * allow a session's command this many on every member, so that all members cache the same
     * results.
     */
    public static final int PAIRS_MAX = 512;

    /** The codec, which has no state. */
    public static final DatabaseResultCodec INSTANCE = new DatabaseResultCodec();

    private DatabaseResultCodec() {}

    /**
     * Returns the placeholder for a result that is too large to build or to keep. It is a {@link
     * Result.TxnResult} with the revision and the branch taken; a command that is not a transaction
     * counts as having succeeded.
     */
    public static Result.TxnResult withoutResponse(Result.Answer result) {
        boolean succeeded = !(result instanceof Result.TxnResult txn) || txn.succeeded();
        // No operation of a real transaction returns Done.
        return new Result.TxnResult(
                result.revision(), succeeded, List.of(new Result.Done(result.revision())));
    }

    /** Returns whether {@code result} is a placeholder from {@link #withoutResponse}. */
    public static boolean isWithoutResponse(Result result) {
        return result instanceof Result.TxnResult txn
                && txn.results().size() == 1
                && txn.results().get(0) instanceof Result.Done;
    }

    @Override
    public Bytes encode(Result result) {
        return ResultFormat.encode(result);
    }

    /**
     * Decodes a result or a summary.
     *
     * @throws IllegalArgumentException if the bytes are neither
     */
    @Override
    public Result decode(Bytes bytes) {
        return ResultFormat.decode(bytes);
    }

    @Override
    public Bytes summarize(Result result) {
        if (!(result instanceof Result.Answer answer)) {
            return encode(result);
        }
        if (new SizeCheck(SessionLimits.SUMMARY_BYTES_MAX).mayFit(result)) {
            Bytes whole = encode(result);
            if (whole.size() <= SessionLimits.SUMMARY_BYTES_MAX) {
                return whole;
            }
        }
        return encode(withoutResponse(answer));
    }

    @Override
    public boolean isCacheable(Result result) {
        return !isWithoutResponse(result)
                && new SizeCheck(SessionLimits.RESPONSE_BYTES_MAX).mayFit(result);
    }

    /** Adds up a lower bound of the encoded size, and stops as soon as that passes the limit. */
    private static final class SizeCheck {
        /** The type and the revision. */
        private static final int RESULT_BYTES_MIN = 2;

        private long bytesLeft;
        private int pairsLeft = PAIRS_MAX;

        SizeCheck(int bytesMax) {
            bytesLeft = bytesMax;
        }

        boolean mayFit(Result result) {
            bytesLeft -= RESULT_BYTES_MIN;
            if (bytesLeft < 0) {
                return false;
            }
            return switch (result) {
                case Result.PutResult put -> put.prev() == null || mayFit(List.of(put.prev()));
                case Result.DeleteResult delete -> mayFit(delete.prevs());
                case Result.RangeResult range -> mayFit(range.kvs());
                case Result.TxnResult txn -> txn.results().stream().allMatch(this::mayFit);
                case Result.CompactResult _, Result.Done _, Refusal _ -> true;
            };
        }

        private boolean mayFit(List<KeyValue> pairs) {
            if (pairs.size() > pairsLeft) {
                return false;
            }
            pairsLeft -= pairs.size();
            for (int i = 0; i < pairs.size(); i++) {
                bytesLeft -=
                        pairs instanceof StoredPairs stored
                                ? (long) stored.keySize(i) + stored.valueSize(i)
                                : (long) pairs.get(i).key().size() + pairs.get(i).value().size();
            }
            return bytesLeft >= 0;
        }
    }
}

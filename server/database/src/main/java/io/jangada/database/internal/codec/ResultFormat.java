package io.jangada.database.internal.codec;

import io.jangada.kv.KeyValue;
import io.jangada.kv.Refusal;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Result;
import io.jangada.raft.Bytes;

import java.util.List;

/** The canonical encoding of a {@link Result}. It is part of a snapshot's session table. */
public final class ResultFormat {
    private static final int REFUSAL = 0;
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int RANGE = 3;
    private static final int TXN = 4;
    private static final int COMPACT = 5;
    private static final int DONE = 6;

    /** A refusal's code is its position here. A test pins every code. */
    private static final List<Refusal> REFUSALS = List.of(Refusal.values());

    private ResultFormat() {}

    public static Bytes encode(Result result) {
        FieldEncoder to = new FieldEncoder();
        switch (result) {
            case Refusal refusal -> {
                to.oneByte(REFUSAL);
                to.oneByte(REFUSALS.indexOf(refusal));
            }
            case Result.Answer answer -> writeAnswer(answer, to);
        }
        return to.bytes();
    }

    private static void writeAnswer(Result.Answer answer, FieldEncoder to) {
        to.oneByte(type(answer));
        to.signed(answer.revision());
        switch (answer) {
            case Result.PutResult put -> {
                KeyValue prev = put.prev();
                to.oneByte(prev == null ? 0 : 1);
                if (prev != null) {
                    writePair(prev, to);
                }
            }
            case Result.DeleteResult delete -> {
                to.signed(delete.deleted());
                writePairs(delete.prevs(), to);
            }
            case Result.RangeResult range -> {
                writePairs(range.kvs(), to);
                to.oneByte(range.more() ? 1 : 0);
                to.signed(range.count());
            }
            case Result.TxnResult txn -> {
                to.oneByte(txn.succeeded() ? 1 : 0);
                to.unsigned(txn.results().size());
                txn.results().forEach(nested -> writeAnswer(nested, to));
            }
            case Result.CompactResult _, Result.Done _ -> {}
        }
    }

    private static int type(Result.Answer answer) {
        return switch (answer) {
            case Result.PutResult put -> PUT;
            case Result.DeleteResult delete -> DELETE;
            case Result.RangeResult range -> RANGE;
            case Result.TxnResult txn -> TXN;
            case Result.CompactResult compact -> COMPACT;
            case Result.Done done -> DONE;
        };
    }

    private static void writePairs(List<KeyValue> pairs, FieldEncoder to) {
        to.unsigned(pairs.size());
        pairs.forEach(pair -> writePair(pair, to));
    }

    private static void writePair(KeyValue pair, FieldEncoder to) {
        to.key(pair.key());
        to.signed(pair.createRevision());
        to.signed(pair.modRevision());
        to.signed(pair.version());
        to.value(pair.value());
        to.signed(pair.lease());
    }

    /**
     * @throws IllegalArgumentException if the bytes are not a result of {@link #encode}
     */
    public static Result decode(Bytes bytes) {
        FieldDecoder from =
                new FieldDecoder(
                        bytes, what -> new IllegalArgumentException("malformed result: " + what));
        int type = from.oneByte();
        Result result =
                type == REFUSAL ? from.oneOf(REFUSALS, "refusal") : readAnswer(type, 1, from);
        from.requireEnd();
        return result;
    }

    private static Result.Answer readAnswer(int type, int depth, FieldDecoder from) {
        long revision = from.signed();
        return switch (type) {
            case PUT -> new Result.PutResult(revision, from.flag() ? readPair(from) : null);
            case DELETE -> new Result.DeleteResult(revision, from.signed(), readPairs(from));
            case RANGE ->
                    new Result.RangeResult(revision, readPairs(from), from.flag(), from.signed());
            case TXN -> new Result.TxnResult(revision, from.flag(), readAnswers(depth, from));
            case COMPACT -> new Result.CompactResult(revision);
            case DONE -> new Result.Done(revision);
            default -> throw from.malformed("unknown result type " + type);
        };
    }

    private static List<Result.Answer> readAnswers(int depth, FieldDecoder from) {
        if (depth > RequestValidator.DEPTH_MAX) {
            throw from.malformed("transactions nest deeper than " + RequestValidator.DEPTH_MAX);
        }
        return from.list(() -> readAnswer(from.oneByte(), depth + 1, from));
    }

    private static List<KeyValue> readPairs(FieldDecoder from) {
        return from.list(() -> readPair(from));
    }

    private static KeyValue readPair(FieldDecoder from) {
        return new KeyValue(
                from.key(),
                from.signed(),
                from.signed(),
                from.signed(),
                from.value(),
                from.signed());
    }
}

package io.jangada.database.internal.codec;

import static io.jangada.database.internal.codec.FieldEncoder.signedBytes;
import static io.jangada.database.internal.codec.FieldEncoder.stringBytes;

import io.jangada.kv.Command;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Txn;

import java.util.List;

/** Predicts the size of an encoded command, so that its buffer seldom has to grow or be copied. */
public final class CommandSizes {

    /** The type and the flags of an operation, or the target and the relation of a compare. */
    private static final int HEADER_BYTES = 2;

    /** Room for the numbers of a range, the counts of a transaction, or a command without keys. */
    private static final int NUMBERS_BYTES = 12;

    private CommandSizes() {}

    /** The size of a command with its type. It is exact for a put and for a delete. */
    public static int estimate(Command command) {
        return command instanceof Operation operation ? estimate(operation, 1) : NUMBERS_BYTES;
    }

    private static int estimate(Operation operation, int depth) {
        return switch (operation) {
            case Put put ->
                    HEADER_BYTES
                            + stringBytes(put.key().size())
                            + stringBytes(put.value().size())
                            + signedBytes(put.lease());
            case DeleteRange delete -> HEADER_BYTES + spanBytes(delete.keyRange());
            case Range range -> NUMBERS_BYTES + spanBytes(range.keyRange());
            // The encoder rejects a deeper one.
            case Txn txn -> depth > RequestValidator.DEPTH_MAX ? 0 : txnBytes(txn, depth);
        };
    }

    private static int txnBytes(Txn txn, int depth) {
        int bytes = NUMBERS_BYTES;
        for (Compare compare : txn.compares()) {
            bytes += HEADER_BYTES + spanBytes(compare.keyRange());
            bytes +=
                    compare.target() == Compare.Target.VALUE
                            ? stringBytes(compare.value().size())
                            : signedBytes(compare.number());
        }
        return bytes + branchBytes(txn.success(), depth) + branchBytes(txn.failure(), depth);
    }

    private static int branchBytes(List<Operation> branch, int depth) {
        int bytes = 0;
        for (Operation operation : branch) {
            bytes += estimate(operation, depth + 1);
        }
        return bytes;
    }

    private static int spanBytes(KeyRange keyRange) {
        return stringBytes(keyRange.key().size()) + stringBytes(keyRange.end().size());
    }
}

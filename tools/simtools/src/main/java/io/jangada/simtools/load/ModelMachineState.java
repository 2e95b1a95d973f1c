package io.jangada.simtools.load;

import io.jangada.kv.Result;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;

/**
 * One immutable state of a {@link ModelMachine}.
 *
 * @param commands the number of commands applied
 * @param hash a hash of all commands with their indexes, in order
 * @param saved the newest saved result
 * @param discardedUpTo the index up to which saved results no longer count
 */
record ModelMachineState(
        Position position,
        long commands,
        long hash,
        @Nullable SavedResult saved,
        long discardedUpTo) {
    static final ModelMachineState INITIAL = restored(0, 0);

    /** About one result in this many is too large for the session cache. */
    private static final int LARGE_RESULT_ONE_IN = 256;

    /** An element of a list that successive states share. */
    record SavedResult(long index, Bytes result, @Nullable SavedResult previous) {}

    static ModelMachineState restored(long commands, long hash) {
        return new ModelMachineState(Position.NONE, commands, hash, null, 0);
    }

    ModelMachineState apply(long index, Bytes command) {
        long next = (hash + index) * 0x9e37_79b9_7f4a_7c15L + command.hashCode();
        return new ModelMachineState(
                position, commands + 1, next ^ (next >>> 29), saved, discardedUpTo);
    }

    /** Returns the result of the last command, which reveals the state. */
    Result result() {
        Result.Answer digest = new Result.PutResult(hash >>> 1, null);
        List<Result.Answer> answers =
                hash % LARGE_RESULT_ONE_IN == 0
                        ? Collections.nCopies(SessionLimits.RESPONSE_BYTES_MAX / 4, digest)
                        : List.of(digest);
        return new Result.TxnResult(commands, hash < 0, answers);
    }

    ModelMachineState at(Position next) {
        return new ModelMachineState(next, commands, hash, saved, discardedUpTo);
    }

    ModelMachineState withResult(long index, Bytes result) {
        return new ModelMachineState(
                position, commands, hash, new SavedResult(index, result, saved), discardedUpTo);
    }

    ModelMachineState withoutResultsUpTo(long index) {
        return new ModelMachineState(
                position, commands, hash, saved, Math.max(discardedUpTo, index));
    }

    @Nullable Bytes savedResult(long index) {
        SavedResult each = index > discardedUpTo ? saved : null;
        while (each != null && each.index() > index) {
            each = each.previous();
        }
        return each != null && each.index() == index ? each.result() : null;
    }
}

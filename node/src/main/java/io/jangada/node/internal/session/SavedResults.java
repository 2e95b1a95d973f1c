package io.jangada.node.internal.session;

import io.jangada.node.DurableStateMachine;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The results of session requests that a {@link DurableStateMachine} stores with its state. After a
 * restart they rebuild the session table, because those requests must not run again. Each is the
 * length of the summary (1 byte), the summary, whether there is a response (1 byte), and the
 * response. Owned by the apply thread.
 *
 * @param storedIndex the last index that the machine held when it was opened
 */
public record SavedResults(DurableStateMachine<?> machine, long storedIndex) {

    /** Whether the machine ran the request at {@code index} before this start. */
    boolean wasExecuted(long index) {
        return index <= storedIndex;
    }

    void save(long index, Bytes summary, @Nullable Bytes response) {
        Bytes rest = response == null ? Bytes.EMPTY : response;
        ByteBuffer record = ByteBuffer.allocate(2 + summary.size() + rest.size());
        summary.writeTo(record.put((byte) summary.size()));
        rest.writeTo(record.put((byte) (response == null ? 0 : 1)));
        machine.saveResult(index, Bytes.owned(record.array()));
    }

    /** Returns the request at {@code index}, without a response if the machine has not saved it. */
    AppliedRequest load(long index, long fingerprint) {
        Bytes saved = machine.savedResult(index);
        if (saved == null) {
            return new AppliedRequest(index, fingerprint, Bytes.EMPTY, null);
        }
        ByteBuffer record = saved.buffer();
        if (saved.isEmpty()
                || saved.size() < 2 + Byte.toUnsignedInt(record.get(record.position()))) {
            throw new IllegalStateException(
                    "savedResult(" + index + ") differs from what saveResult was given");
        }
        byte[] summary = new byte[Byte.toUnsignedInt(record.get())];
        boolean hasResponse = record.get(summary).get() != 0;
        return new AppliedRequest(
                index,
                fingerprint,
                Bytes.owned(summary),
                hasResponse ? Bytes.copyOf(record) : null);
    }
}

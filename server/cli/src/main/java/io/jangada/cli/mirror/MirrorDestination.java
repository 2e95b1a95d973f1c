package io.jangada.cli.mirror;

import com.google.protobuf.ByteString;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Compare;
import io.jangada.client.Operation;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Writes to the destination cluster of {@code make-mirror}, in order even across retries.
 *
 * <p>A transaction with an unknown outcome is sent again, which is safe because it is idempotent.
 * But the first copy may still be in flight and would undo later writes. Every transaction
 * therefore requires that a barrier key does not exist. After an unknown outcome, this class writes
 * the barrier key, which fences off everything sent before, and switches to a new barrier key. The
 * old one expires with its lease after an hour.
 */
final class MirrorDestination {

    /** The TTL of a barrier key; longer than any server holds a request. */
    private static final long BARRIER_TTL_SECONDS = 3600;

    private final Client client;
    private final OutageWaiter outage;
    private final ByteString prefix;
    private ByteString barrier;

    /**
     * Creates a writer for the keys under {@code prefix}. Barrier keys go under the same prefix, so
     * they need no further permission.
     */
    MirrorDestination(Client client, OutageWaiter outage, ByteString prefix) {
        this.client = client;
        this.outage = outage;
        this.prefix = prefix;
        this.barrier = newBarrierKey();
    }

    private ByteString newBarrierKey() {
        return prefix.concat(
                ByteString.copyFromUtf8(
                        "make-mirror-%016x".formatted(ThreadLocalRandom.current().nextLong())));
    }

    /**
     * Writes the operations in one transaction, retrying through outages. On return, no earlier
     * attempt can still take effect.
     */
    void write(List<Operation> operations) throws InterruptedException {
        boolean outcomeUnknown = false;
        while (true) {
            try {
                if (outcomeUnknown) {
                    fenceEarlierAttempts();
                    outcomeUnknown = false;
                }
                if (!client.txn(guardedByBarrier(operations)).succeeded()) {
                    throw new CommandException(
                            "another client wrote the mirror's barrier key "
                                    + ByteText.quote(ByteText.of(barrier)));
                }
                outage.recordSuccess();
                return;
            } catch (CallException failure) {
                outcomeUnknown |= failure instanceof CallException.OutcomeUnknown;
                outage.pauseOrThrow(failure);
            }
        }
    }

    private Operation.Txn guardedByBarrier(List<Operation> operations) {
        Compare absent =
                new Compare.Numeric(
                        barrier, Compare.Property.CREATE_REVISION, Compare.Relation.EQUAL, 0);
        return new Operation.Txn(List.of(absent), operations, List.of());
    }

    private void fenceEarlierAttempts() {
        long lease = client.grantLease(BARRIER_TTL_SECONDS).id();
        client.put(Operation.Put.of(barrier, ByteString.EMPTY).lease(lease));
        barrier = newBarrierKey();
    }
}

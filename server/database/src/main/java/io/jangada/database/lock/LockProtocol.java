package io.jangada.database.lock;

import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/**
 * The decisions of one Lock or Campaign call. As in etcd's clients, each contender puts a key with
 * its lease, and the oldest key holds the lock. Calls with the same lease share a key, so each call
 * <i>claims</i> it with a put, and may delete it only while that put is the key's last.
 *
 * <p>Each method returns the step that its owner must take next. Used by one thread at a time.
 */
public final class LockProtocol {

    /** What the owner does next. */
    public sealed interface Step {}

    /**
     * Propose {@code txn} through {@link PendingClaims}. Pass its result to {@link #onWritten},
     * even if the call has ended by then.
     */
    public record Write(Txn txn) implements Step {}

    /** Pass the result of {@link #scan} to {@link #onScanned}, or call {@link #onScanFailed}. */
    public record Scan() implements Step {}

    /**
     * Call {@link #onChanged} once {@code predecessor} is deleted or the call's own key changes,
     * after {@code revision}.
     */
    public record Wait(Key predecessor, long revision) implements Step {}

    /**
     * Tell the client that it holds the lock. If that response cannot be sent, call {@link #end}.
     *
     * @param created the key's create revision
     * @param revision the store's revision when the key was found to be the oldest
     */
    public record Grant(long created, long revision) implements Step {}

    /** Fail the call, because its key was deleted. */
    public record Lost() implements Step {}

    /**
     * Propose {@code txn} until it is applied. It is safe at any later time, and more than once.
     */
    public record Withdraw(Txn txn) implements Step {}

    /** Nothing is to be done. */
    public record None() implements Step {}

    /**
     * The queue at one revision of the local store.
     *
     * @param own the call's key without its value, or null if it was deleted
     * @param predecessor the youngest key that is older than the call's, or null
     */
    public record Position(
            long revision, @Nullable KeyValue own, @Nullable Key predecessor, boolean hasLease) {}

    private enum Phase {
        CREATING,
        CLAIMING,
        SCANNING,
        WAITING,
        GRANTED,
        DONE
    }

    private final KeyRange queue;
    private final Key key;
    private final long lease;
    private final @Nullable Value value;

    private Phase phase = Phase.CREATING;
    private boolean ended;
    private long createRevision;

    /** The revision of this call's last put. */
    private long claimRevision;

    /** Whether no call can have been granted the key before that put. */
    private boolean mayWithdraw;

    /** Whether the key was the oldest before that put, so that no later call may withdraw it. */
    private boolean claimedAsOldest;

    /** Whether another call has used the key, and may therefore have withdrawn it. */
    private boolean shared;

    /**
     * @param queue all keys of the lock or election
     * @param value the value of a campaign; null for a lock, which keeps an existing key's value
     */
    public LockProtocol(KeyRange queue, Key key, long lease, @Nullable Value value) {
        this.queue = queue;
        this.key = key;
        this.lease = lease;
        this.value = value;
    }

    /** Creates the key. An existing one is only read, so a late first write disturbs no retry. */
    public Step start() {
        phase = Phase.CREATING;
        claimedAsOldest = false;
        Put put = put(Objects.requireNonNullElse(value, Value.EMPTY));
        return new Write(new Txn(List.of(createdAt(0)), List.of(put), List.of(readKey())));
    }

    /** Takes the result of a {@link Write}. After {@link #end}, it need not contain any keys. */
    public Step onWritten(Result.TxnResult result) {
        boolean creating = phase == Phase.CREATING;
        if (result.succeeded()) {
            claimRevision = result.revision();
            createRevision = creating ? claimRevision : createRevision;
            mayWithdraw = creating;
        } else if (ended) {
            return finish(new None());
        } else if (creating) {
            Result.RangeResult existing = (Result.RangeResult) result.results().getFirst();
            createRevision = existing.kvs().getFirst().createRevision();
            shared = true;
            return claim(value);
        } else if (!claimedAsOldest) {
            return start(); // An earlier call has withdrawn the key meanwhile.
        }
        phase = Phase.SCANNING;
        return new Scan();
    }

    private Step claim(@Nullable Value newValue) {
        phase = Phase.CLAIMING;
        Put put = put(newValue);
        return new Write(new Txn(List.of(createdAt(createRevision)), List.of(put), List.of()));
    }

    /** Null keeps the key's value. */
    private Put put(@Nullable Value newValue) {
        Value written = Objects.requireNonNullElse(newValue, Value.EMPTY);
        return new Put(key, written, lease, false, newValue == null, false);
    }

    /**
     * Reads a store that has applied the call's last write, and so has every older key. It may wait
     * for the disk, so another thread may run it while only {@link #end} is called.
     */
    public Position scan(Store store) {
        Range older =
                Range.of(queue)
                        .filter(new Range.Filter(0, 0, 0, createRevision - 1))
                        .sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.CREATE))
                        .limit(1)
                        .withKeysOnly();
        var read =
                (Result.TxnResult)
                        store.txn(new Txn(List.of(), List.of(readKey(), older), List.of()));
        List<KeyValue> own = ((Result.RangeResult) read.results().getFirst()).kvs();
        List<KeyValue> others = ((Result.RangeResult) read.results().getLast()).kvs();
        boolean exists = !own.isEmpty() && own.getFirst().createRevision() == createRevision;
        return new Position(
                read.revision(),
                exists ? own.getFirst() : null,
                others.isEmpty() ? null : others.getFirst().key(),
                exists || store.lease(lease) != null);
    }

    public Step onScanned(Position position) {
        KeyValue own = position.own();
        Key predecessor = position.predecessor();
        mayWithdraw |= predecessor != null;
        if (ended) {
            return withdraw();
        }
        if (own == null) {
            // A key that never was the oldest has not been granted and unlocked.
            return shared && predecessor != null && position.hasLease()
                    ? start()
                    : finish(new Lost());
        }
        if (predecessor != null) {
            phase = Phase.WAITING;
            return new Wait(predecessor, position.revision());
        }
        if (own.modRevision() != claimRevision && !claimedAsOldest) {
            // The call that has claimed the key since may yet withdraw it.
            claimedAsOldest = true;
            return claim(null);
        }
        phase = Phase.GRANTED;
        return new Grant(createRevision, position.revision());
    }

    /** Ends the call, because the store cannot be read. */
    public Step onScanFailed() {
        ended = true;
        return withdraw();
    }

    /**
     * Reports a change that a {@link Wait} has asked for.
     *
     * @param claimed whether the change was a put of the call's key
     */
    public Step onChanged(boolean claimed) {
        shared |= claimed;
        if (phase != Phase.WAITING) {
            return new None();
        }
        phase = Phase.SCANNING;
        return new Scan();
    }

    /**
     * The client will not be granted the lock, for whichever reason. A write or a scan in flight
     * leads to the withdrawal when it ends.
     */
    public Step end() {
        ended = true;
        return phase == Phase.WAITING || phase == Phase.GRANTED ? withdraw() : new None();
    }

    private Step withdraw() {
        if (!mayWithdraw) {
            return finish(new None());
        }
        KeyRange own = KeyRange.of(key);
        Compare unclaimed =
                Compare.of(own, Compare.Target.MOD, Compare.Relation.EQUAL, claimRevision);
        Txn delete = new Txn(List.of(unclaimed), List.of(DeleteRange.of(own)), List.of());
        return finish(new Withdraw(delete));
    }

    private Step finish(Step last) {
        phase = Phase.DONE;
        return last;
    }

    private Range readKey() {
        return Range.of(KeyRange.of(key)).withKeysOnly();
    }

    private Compare createdAt(long revision) {
        return Compare.of(
                KeyRange.of(key), Compare.Target.CREATE, Compare.Relation.EQUAL, revision);
    }
}

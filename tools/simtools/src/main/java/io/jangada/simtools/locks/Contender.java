package io.jangada.simtools.locks;

import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Txn;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * A client with one lease, which asks for the lock until it has held it or gives up. The lease
 * outlives it, so its key stays unless a member withdraws it.
 */
final class Contender {
    private static final long MILLI_NANOS = 1_000_000;
    private static final long PATIENCE_NANOS_MAX = 4_000 * MILLI_NANOS;

    final long lease;
    final Key key;
    private final LockLoad load;
    private final Runnable onDone;
    private final List<SimLockCall> calls = new ArrayList<>();

    /** The call whose response it awaits. */
    private @Nullable SimLockCall current;

    private boolean isDone;
    private boolean isExcused;

    Contender(LockLoad load, long lease, Runnable onDone) {
        this.load = load;
        this.lease = lease;
        this.onDone = onDone;
        key = Key.of("lock/" + Long.toHexString(lease));
    }

    void start() {
        load.proposeUntilApplied(new LeaseGrant(lease, 600), this::ask);
    }

    private void ask() {
        SimLockCall call = startCall();
        current = call;
        load.cluster()
                .after(load.choice.spread(MILLI_NANOS, PATIENCE_NANOS_MAX), () -> cancel(call));
        if (load.choice.happens(0.3)) {
            load.cluster()
                    .after(
                            load.choice.spread(MILLI_NANOS, 200 * MILLI_NANOS),
                            () -> {
                                if (call.equals(current)) {
                                    askAgainBriefly();
                                }
                            });
        }
    }

    /** Makes a second call with the same lease, and cancels it. */
    private void askAgainBriefly() {
        load.cluster().after(load.choice.spread(MILLI_NANOS, 100 * MILLI_NANOS), startCall()::end);
    }

    private SimLockCall startCall() {
        var call = new SimLockCall(load, this, load.choice.below(load.cluster().members()));
        calls.add(call);
        call.start();
        return call;
    }

    /** Either the member refuses the call, or it learns late that the client has gone. */
    private void cancel(SimLockCall call) {
        if (load.choice.happens(0.5)) {
            call.end();
        } else {
            load.cluster().after(load.choice.spread(MILLI_NANOS, PATIENCE_NANOS_MAX), call::end);
        }
        onFailed(call);
    }

    void onFailed(SimLockCall call) {
        if (call.equals(current)) {
            current = null;
            boolean repeats = !load.isStopped() && load.choice.happens(0.6);
            load.afterPause(repeats ? this::ask : this::finish);
        }
    }

    void onGranted(SimLockCall call, long created) {
        if (!call.equals(current)) {
            excuse(); // No member can know that a response was lost.
            return;
        }
        current = null;
        load.onAcquired(this);
        if (load.choice.happens(0.3)) {
            askAgainBriefly();
        }
        load.cluster().after(load.choice.between(0, PATIENCE_NANOS_MAX / 8), () -> unlock(created));
    }

    private void unlock(long created) {
        load.onReleased();
        KeyRange own = KeyRange.of(key);
        Compare held = Compare.of(own, Compare.Target.CREATE, Compare.Relation.EQUAL, created);
        load.proposeUntilApplied(
                new Txn(List.of(held), List.of(DeleteRange.of(own)), List.of()), this::finish);
    }

    private void finish() {
        isDone = true;
        if (isExcused) {
            revoke();
        }
        onDone.run();
    }

    /** Notes an exception of the guarantee, after which the client must remove its key itself. */
    void excuse() {
        if (isDone && !isExcused) {
            revoke();
        }
        isExcused = true;
    }

    boolean isExcused() {
        return isExcused;
    }

    /** Excuses it if one of its calls was at a member that stays down or cut off. */
    void excuseUnlessServedBy(List<ServerId> participants) {
        if (calls.stream()
                .anyMatch(call -> !participants.contains(new ServerId(call.member + 1)))) {
            excuse();
        }
    }

    private void revoke() {
        load.proposeUntilApplied(new LeaseRevoke(lease, 0), () -> {});
    }
}

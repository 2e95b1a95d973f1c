package io.jangada.simtools.locks;

import io.jangada.database.lock.LockProtocol;
import io.jangada.database.lock.PendingClaims;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.node.StateMachine;
import io.jangada.sim.world.Answer;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Consumer;

/**
 * One call at one member, which takes the steps of the shipped {@link LockProtocol} as the server
 * does. Any step may be seconds late, as on a paused event loop.
 */
final class SimLockCall {
    private static final long POLL_NANOS = 50_000_000;
    private static final long RETRY_NANOS = 500_000_000;

    final int member;
    private final LockLoad load;
    private final Contender contender;
    private final LockProtocol protocol;

    private @Nullable LockProcess process;
    private boolean isEnded;
    private boolean hasSentWrite;

    /** Whether it has claimed an existing key, and not seen an older key since. */
    private boolean mayShareGrant;

    SimLockCall(LockLoad load, Contender contender, int member) {
        this.load = load;
        this.contender = contender;
        this.member = member;
        Value value = load.choice.happens(0.5) ? Value.of("candidate") : null;
        protocol = new LockProtocol(LockLoad.QUEUE, contender.key, contender.lease, value);
    }

    void start() {
        onMember(() -> take(protocol.start()));
    }

    /** The member learns of a cancellation, or gives the call up itself. */
    void end() {
        if (!isEnded) {
            isEnded = true;
            take(protocol.end());
        }
    }

    private void take(LockProtocol.Step step) {
        switch (step) {
            case LockProtocol.Write write -> onMember(() -> write(write));
            case LockProtocol.Scan() -> onMember(this::scan);
            case LockProtocol.Wait ignored ->
                    load.cluster().after(POLL_NANOS, () -> take(protocol.onChanged(false)));
            case LockProtocol.Grant grant -> {
                isEnded = true;
                contender.onGranted(this, grant.created());
            }
            case LockProtocol.Lost() -> contender.onFailed(this);
            case LockProtocol.Withdraw(Txn txn) ->
                    load.afterLongPause(() -> onMember(() -> withdraw(txn)));
            case LockProtocol.None() -> {}
        }
    }

    private void write(LockProtocol.Write write) {
        boolean creates = !write.txn().failure().isEmpty();
        LockProcess proposer = Objects.requireNonNull(process);
        PendingClaims.Claim claim = proposer.claims.track(write);
        int restores = proposer.restores;
        hasSentWrite = true;
        Consumer<Result.TxnResult> onWritten =
                result -> {
                    if (result.succeeded() && !creates) {
                        mayShareGrant = true;
                        load.cluster().count("lock key claimed again");
                    }
                    take(protocol.onWritten(result));
                };
        boolean timesOut = load.choice.happens(0.05);
        load.propose(
                member,
                claim.txn(),
                result -> {
                    if (result instanceof Result.TxnResult written && !timesOut) {
                        claim.applied().cancel(false);
                        onWritten.accept(written);
                    } else {
                        end();
                        contender.onFailed(this);
                        awaitLateWrite(claim, restores, onWritten);
                    }
                });
    }

    private void awaitLateWrite(
            PendingClaims.Claim claim, int restores, Consumer<Result.TxnResult> onWritten) {
        if (claim.applied().isDone()) {
            load.cluster().count("lock write applied after its failure");
            onWritten.accept(claim.applied().join());
        } else if (Objects.requireNonNull(process).restores != restores) {
            contender.excuse();
        } else {
            Runnable again = () -> awaitLateWrite(claim, restores, onWritten);
            load.cluster().after(RETRY_NANOS, () -> onMember(again));
        }
    }

    private void scan() {
        var position = protocol.scan(Objects.requireNonNull(process).database.store());
        mayShareGrant &= position.predecessor() == null;
        load.afterPause(() -> {
            if (isEnded && mayShareGrant) {
                contender.excuse();
            }
            take(protocol.onScanned(position));
        });
    }

    private void withdraw(Txn txn) {
        load.propose(
                member,
                txn,
                result -> {
                    if (result instanceof Result.TxnResult done) {
                        load.cluster()
                                .count(done.succeeded() ? "lock withdrawn" : "lock not withdrawn");
                    } else {
                        load.cluster().after(RETRY_NANOS, () -> onMember(() -> withdraw(txn)));
                    }
                });
    }

    /** Runs {@code step} after a pause, unless the call's process has ended. */
    private void onMember(Runnable step) {
        Consumer<Answer<StateMachine<Result>>> onAnswer =
                answer -> {
                    if (answer instanceof Answer.Got(LockProcess running)
                            && (process == null || process.equals(running))) {
                        process = running;
                        step.run();
                        return;
                    }
                    if (hasSentWrite) {
                        contender.excuse();
                    }
                    contender.onFailed(this);
                };
        load.afterPause(() -> load.cluster().readLocal(member, machine -> machine, onAnswer));
    }
}

package io.jangada.server.etcd.cluster;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Carries out a membership change: reads the configuration, proposes the next one, and starts over
 * if the outcome is unknown. A change names its target state, so a retry never applies it twice.
 */
public final class MemberChangeExecutor {
    private static final long RETRY_MILLIS = 50;

    private final Replica replica;
    private final MemberChangeValidator validator;
    private final long timeoutNanos;

    /**
     * @param timeoutNanos how long a change is retried
     */
    public MemberChangeExecutor(
            Replica replica, MemberChangeValidator validator, long timeoutNanos) {
        this.replica = replica;
        this.validator = validator;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Starts a change. {@code callback} receives the resulting configuration, or null and an error.
     * The error is meaningless if there is a configuration.
     */
    void execute(MemberChange change, BiConsumer<@Nullable Members, EtcdError> callback) {
        new ChangeAttempt(change, System.nanoTime() + timeoutNanos, callback).readConfiguration();
    }

    private final class ChangeAttempt {
        private final MemberChange change;
        private final long deadlineNanos;
        private final BiConsumer<@Nullable Members, EtcdError> callback;
        private boolean proposed;

        ChangeAttempt(
                MemberChange change,
                long deadlineNanos,
                BiConsumer<@Nullable Members, EtcdError> callback) {
            this.change = change;
            this.deadlineNanos = deadlineNanos;
            this.callback = callback;
        }

        void readConfiguration() {
            replica.read(outcome -> {
                switch (outcome) {
                    case ReadOutcome.Ready _ -> propose(replica.memberView().members());
                    // An earlier attempt may have taken effect, so the client must not repeat it.
                    case ReadOutcome.Refused(Reason reason) ->
                            callback.accept(
                                    null,
                                    proposed && reason == Reason.BEHIND
                                            ? EtcdError.TIMED_OUT
                                            : EtcdError.of(reason));
                }
            });
        }

        private void propose(Members current) {
            if (proposed && change.isDone(current, replica.memberView())) {
                callback.accept(current, EtcdError.TIMED_OUT);
                return;
            }
            EtcdError refusal = validator.validate(change, current);
            if (refusal != null) {
                callback.accept(null, refusal);
                return;
            }
            proposed = true;
            Members next = change.applyTo(current, replica.memberView());
            CompletableFuture<?> _ =
                    replica.changeMembers(current, next)
                            .thenAccept(outcome -> {
                                switch (outcome) {
                                    case ChangeOutcome.Changed _ ->
                                            callback.accept(next, EtcdError.TIMED_OUT);
                                    case ChangeOutcome.Refused(Refusal reason) ->
                                            onRejected(reason);
                                    case ChangeOutcome.Unknown(Reason reason) ->
                                            retry(EtcdError.of(reason));
                                }
                            });
        }

        private void onRejected(Refusal reason) {
            switch (reason) {
                case NOT_CAUGHT_UP -> callback.accept(null, EtcdError.LEARNER_NOT_READY);
                case BAD_CONFIGURATION -> callback.accept(null, EtcdError.TOO_MANY_MEMBERS);
                case CHANGE_UNDER_WAY,
                        CONFIGURATION_CHANGED,
                        TRANSFERRING,
                        NO_LEADER,
                        LEADER_CHANGED,
                        NOT_LEADER,
                        BAD_TRANSFEREE,
                        BUSY ->
                        retry(EtcdError.TIMED_OUT);
            }
        }

        /** Retries after a pause, or fails with {@code error} if the deadline has passed. */
        private void retry(EtcdError error) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                callback.accept(null, error);
                return;
            }
            Executor later = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS);
            later.execute(this::readConfiguration);
        }
    }
}

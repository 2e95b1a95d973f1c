package io.jangada.server.etcd.cluster;

import io.jangada.embedded.internal.host.HostEnvironment;
import io.jangada.embedded.internal.membership.MembershipChange;
import io.jangada.embedded.internal.membership.MembershipChanger;
import io.jangada.embedded.internal.membership.MembershipChanger.Attempt;
import io.jangada.node.ChangeOutcome;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.transport.Addresses;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the library's {@link MembershipChanger} with etcd's rules and errors. */
public final class MemberChangeExecutor {
    private static final long RETRY_MILLIS = 50;

    private final Replica replica;
    private final MemberChangeValidator validator;
    private final HostEnvironment environment;
    private final long timeoutNanos;

    /**
     * @param timeoutNanos how long a change is retried
     */
    public MemberChangeExecutor(
            Replica replica,
            MemberChangeValidator validator,
            HostEnvironment environment,
            long timeoutNanos) {
        this.replica = replica;
        this.validator = validator;
        this.environment = environment;
        this.timeoutNanos = timeoutNanos;
    }

    /** Starts a change. {@code onChanged} receives the resulting configuration. */
    void execute(
            MembershipChange change, Consumer<Members> onChanged, Consumer<EtcdError> onError) {
        new Execution(change, onChanged, onError).attempt();
    }

    private final class Execution implements MembershipChanger.Rules<EtcdError> {
        private final long deadlineNanos = environment.clock().now() + timeoutNanos;
        private final MembershipChange change;
        private final Consumer<Members> onChanged;
        private final Consumer<EtcdError> onError;
        private final MembershipChanger<EtcdError> changer;

        Execution(
                MembershipChange change, Consumer<Members> onChanged, Consumer<EtcdError> onError) {
            this.change = change;
            this.onChanged = onChanged;
            this.onError = onError;
            this.changer = new MembershipChanger<>(change, this);
        }

        void attempt() {
            CompletableFuture<?> _ = changer.attempt(() -> {}).thenAccept(this::onAttemptEnded);
        }

        @Override
        public CompletableFuture<ReadOutcome> read() {
            CompletableFuture<ReadOutcome> outcome = new CompletableFuture<>();
            replica.read(outcome::complete);
            return outcome;
        }

        @Override
        public Members members() {
            return replica.memberView().members();
        }

        @Override
        public Addresses addresses(Members members) {
            return replica.memberView().addresses(members);
        }

        @Override
        public boolean acceptsRepeat() {
            return false;
        }

        @Override
        public @Nullable EtcdError validate(Members current) {
            return validator.validate(change, current);
        }

        @Override
        public CompletableFuture<ChangeOutcome> propose(Members current, Members next) {
            return replica.changeMembers(current, next);
        }

        private void onAttemptEnded(Attempt<EtcdError> attempt) {
            switch (attempt) {
                case Attempt.Changed(Members next) -> onChanged.accept(next);
                case Attempt.InEffect(Members current) -> onChanged.accept(current);
                case Attempt.Invalid(EtcdError violation) -> onError.accept(violation);
                // An earlier attempt may have taken effect, so the client must not repeat it.
                case Attempt.Unread(Reason why, boolean proposed) ->
                        onError.accept(
                                proposed && why == Reason.BEHIND
                                        ? EtcdError.TIMED_OUT
                                        : EtcdError.of(why));
                case Attempt.Refused(Refusal why) -> onRejected(why);
                case Attempt.Unknown(Reason why) -> retry(EtcdError.of(why));
            }
        }

        private void onRejected(Refusal reason) {
            switch (reason) {
                case NOT_CAUGHT_UP -> onError.accept(EtcdError.LEARNER_NOT_READY);
                case BAD_CONFIGURATION -> onError.accept(EtcdError.TOO_MANY_MEMBERS);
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
            if (environment.clock().now() - deadlineNanos >= 0) {
                onError.accept(error);
                return;
            }
            var _ =
                    environment
                            .timer()
                            .schedule(this::attempt, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}

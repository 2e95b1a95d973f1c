package io.jangada.server.etcd.cluster;

import io.jangada.member.LifecycleEnvironment;
import io.jangada.member.RetryLoop;
import io.jangada.member.membership.MembershipChange;
import io.jangada.member.membership.MembershipChanger;
import io.jangada.node.ChangeOutcome;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.transport.Addresses;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs the library's {@link MembershipChanger} with etcd's rules and errors.
 *
 * @param timeout how long a change is retried
 */
public record MemberChangeExecutor(
        Replica replica,
        MemberChangeValidator validator,
        LifecycleEnvironment environment,
        Duration timeout)
        implements RetryLoop.Policy {
    private static final System.Logger LOG = System.getLogger(MemberChangeExecutor.class.getName());

    /** The end of an attempt. Only one that has made a proposal is repeated. */
    private static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        final EtcdError error;
        final boolean repeat;

        Failure(EtcdError error, boolean repeat) {
            super(null, null, false, false);
            this.error = error;
            this.repeat = repeat;
        }
    }

    /** Starts a change. {@code onChanged} receives the resulting configuration. */
    void execute(
            MembershipChange change, Consumer<Members> onChanged, Consumer<EtcdError> onError) {
        CompletableFuture<Members> result = new Execution(change).run(timeout, this);
        var _ =
                result.whenComplete((members, thrown) -> {
                    if (thrown == null) {
                        onChanged.accept(members);
                    } else {
                        onError.accept(errorOf(thrown));
                    }
                });
    }

    private static EtcdError errorOf(Throwable thrown) {
        if (thrown instanceof Failure failure) {
            return failure.error;
        }
        LOG.log(
                System.Logger.Level.ERROR,
                "a membership change failed, and its outcome is unknown",
                thrown);
        return EtcdError.TIMED_OUT;
    }

    @Override
    public Throwable noResponse(Duration waited) {
        return new Failure(EtcdError.TIMED_OUT, false);
    }

    @Override
    public boolean isTransient(Throwable thrown) {
        return thrown instanceof Failure failure && failure.repeat;
    }

    @Override
    public boolean mayHaveTakenEffect(Throwable thrown) {
        return isTransient(thrown);
    }

    /** A client takes {@code BEHIND} and {@code UNHEALTHY} to mean that nothing was done. */
    @Override
    public Throwable asUnknown(Throwable thrown) {
        EtcdError error = errorOf(thrown);
        return error == EtcdError.BEHIND || error == EtcdError.UNHEALTHY
                ? noResponse(timeout)
                : thrown;
    }

    private final class Execution extends MembershipChanger {
        /** {@code CallChecks} has just made the read of the first attempt. */
        private volatile boolean hasRead = true;

        Execution(MembershipChange change) {
            super(replica.node(), change, /* acceptsRepeat= */ false);
        }

        @Override
        protected CompletableFuture<?> readBarrier() {
            if (hasRead) {
                hasRead = false;
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<ReadOutcome> read = new CompletableFuture<>();
            replica.read(read::complete);
            return read.thenAccept(outcome -> {
                if (outcome instanceof ReadOutcome.Refused(Reason why)) {
                    throw new Failure(EtcdError.of(why), false);
                }
            });
        }

        @Override
        protected Addresses addresses(Members members) {
            return replica.memberView().addresses(members);
        }

        @Override
        protected void validate(Members current) {
            EtcdError violation = validator.validate(change, current);
            if (violation != null) {
                throw new Failure(violation, false);
            }
        }

        @Override
        protected CompletableFuture<Members> resultOf(
                CompletableFuture<ChangeOutcome> proposal, Members next) {
            return proposal.thenApply(outcome ->
                    switch (outcome) {
                        case ChangeOutcome.Changed() -> next;
                        case ChangeOutcome.Unknown(Reason why) ->
                                throw new Failure(EtcdError.of(why), true);
                        case ChangeOutcome.Refused(Refusal why) -> throw failureOf(why);
                    });
        }

        private static Failure failureOf(Refusal why) {
            return switch (why) {
                case NOT_CAUGHT_UP -> new Failure(EtcdError.LEARNER_NOT_READY, false);
                case BAD_CONFIGURATION -> new Failure(EtcdError.TOO_MANY_MEMBERS, false);
                default -> new Failure(EtcdError.TIMED_OUT, true);
            };
        }
    }
}

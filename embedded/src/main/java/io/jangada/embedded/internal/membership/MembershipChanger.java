package io.jangada.embedded.internal.membership;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.transport.Addresses;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * Carries out one membership change. Each attempt makes a linearizable read, validates the change,
 * and proposes the next configuration as a compare-and-set. Attempts must not overlap.
 *
 * @param <E> the product's type for a violation of its rules
 */
public final class MembershipChanger<E> {
    /** A product's access to its member, and its rules. */
    public interface Rules<E> {
        CompletableFuture<ReadOutcome> read();

        Members members();

        Addresses addresses(Members members);

        /** Whether a change that another request has made succeeds without a proposal. */
        boolean acceptsRepeat();

        /** Returns null if the change is allowed in {@code current}. */
        @Nullable E validate(Members current);

        CompletableFuture<ChangeOutcome> propose(Members current, Members next);
    }

    /** How an attempt has ended. */
    public sealed interface Attempt<E> {
        /** The leader has accepted this attempt's proposal. */
        record Changed<E>(Members next) implements Attempt<E> {}

        /** The configuration has the change already, but need not be committed. */
        record InEffect<E>(Members current) implements Attempt<E> {}

        record Invalid<E>(E violation) implements Attempt<E> {}

        /** The read has failed. If {@code proposed}, an earlier attempt may have taken effect. */
        record Unread<E>(Reason why, boolean proposed) implements Attempt<E> {}

        record Refused<E>(Refusal why) implements Attempt<E> {}

        /** The proposal may have taken effect. */
        record Unknown<E>(Reason why) implements Attempt<E> {}
    }

    private final MembershipChange change;
    private final Rules<E> rules;
    private volatile boolean proposed;

    public MembershipChanger(MembershipChange change, Rules<E> rules) {
        this.change = change;
        this.rules = rules;
    }

    /** Makes one attempt. {@code beforeProposal} may throw to prevent the proposal. */
    public CompletableFuture<Attempt<E>> attempt(Runnable beforeProposal) {
        return rules.read().thenCompose(read -> advance(read, beforeProposal));
    }

    private CompletableFuture<Attempt<E>> advance(ReadOutcome read, Runnable beforeProposal) {
        if (read instanceof ReadOutcome.Refused(Reason why)) {
            return CompletableFuture.completedFuture(new Attempt.Unread<>(why, proposed));
        }
        Members current = rules.members();
        boolean done =
                (proposed || rules.acceptsRepeat()) && change.isInEffect(current, rules::addresses);
        // Rules that refuse a repeat would also refuse the effect of an earlier attempt.
        E violation = done && !rules.acceptsRepeat() ? null : rules.validate(current);
        if (violation != null) {
            return CompletableFuture.completedFuture(new Attempt.Invalid<>(violation));
        }
        if (done) {
            return CompletableFuture.completedFuture(new Attempt.InEffect<>(current));
        }
        Members next = change.applyTo(current, rules::addresses);
        beforeProposal.run();
        proposed = true;
        return rules.propose(current, next).thenApply(outcome -> ended(outcome, next));
    }

    private Attempt<E> ended(ChangeOutcome outcome, Members next) {
        return switch (outcome) {
            case ChangeOutcome.Changed() -> new Attempt.Changed<>(next);
            case ChangeOutcome.Refused(Refusal why) -> new Attempt.Refused<>(why);
            case ChangeOutcome.Unknown(Reason why) -> new Attempt.Unknown<>(why);
        };
    }
}

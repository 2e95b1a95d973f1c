package io.jangada.embedded;

import io.jangada.embedded.internal.DataDirectory;
import io.jangada.node.ChangeOutcome;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Node;
import io.jangada.node.Reason;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.ReadmissionPlan;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.transport.GrpcTransport;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Carries out membership changes. Each attempt reads the configuration and proposes the next one,
 * until this member sees the target state committed. Thread-safe.
 */
final class MembershipChanger {
    private final ServerId self;
    private final Node<?> node;
    private final GrpcTransport transport;
    private final MemberEvents events;
    private final RequestGate gate;
    private final long electionTimeoutNanos;

    MembershipChanger(
            Node<?> node,
            GrpcTransport transport,
            MemberEvents events,
            RequestGate gate,
            long electionTimeoutNanos) {
        this.self = node.status().self();
        this.node = node;
        this.transport = transport;
        this.events = events;
        this.gate = gate;
        this.electionTimeoutNanos = electionTimeoutNanos;
    }

    CompletableFuture<Membership> execute(MembershipChange change, Duration timeout) {
        Execution execution = new Execution(change);
        CompletableFuture<Membership> result =
                RetryLoop.run(timeout, gate::stopped, execution::attempt);
        if (execution.removesSelf()) {
            // The leader may close its connections to this member before it has responded.
            var unused =
                    events.removal().thenRun(() -> result.complete(new Membership(withoutSelf())));
        }
        return result;
    }

    private Members withoutSelf() {
        return node.members().without(self);
    }

    /** Re-admits the directory that this member has last refused for {@code id}. */
    CompletableFuture<Membership> readmit(ServerId id, Duration timeout) {
        return RetryLoop.<Long>run(timeout, gate::stopped, loop -> RetryLoop.readBarrier(node))
                .thenCompose(index -> execute(planReadmission(id), timeout));
    }

    private MembershipChange planReadmission(ServerId id) {
        MembershipChange.requireMember(node.members(), id);
        if (node.clusterVersion() == ClusterVersion.INITIAL) {
            throw new RaftException(
                    FailureReason.UNSUPPORTED,
                    "a re-admission needs cluster version 2; remove the member, and add it with a"
                            + " new id and an empty directory");
        }
        BootGuard guard = Objects.requireNonNull(transport.bootGuard());
        if (!guard.refusedPeers().contains(id)) {
            throw MembershipChange.invalid(
                    id,
                    ("is not refused by member %d; start it on the directory that it is to keep,"
                                    + " and try again once it is among the status's refusedMembers")
                            .formatted(self.value()));
        }
        return switch (guard.planReadmission(id)) {
            case ReadmissionPlan.Ready(var readmission) ->
                    new MembershipChange.Readmit(id, readmission);
            case ReadmissionPlan.Rejected(String reason) ->
                    throw new RaftException(FailureReason.INVALID, DataDirectory.reword(reason));
        };
    }

    private boolean isConnected(ServerId member) {
        long now = System.nanoTime();
        return member.equals(self)
                || transport.traffic().stream()
                        .anyMatch(peer -> peer.peer().equals(member) && peer.isConnectedSince(now));
    }

    /** The attempts of one change. */
    private final class Execution {
        private final MembershipChange change;
        private final ServerId id;

        /** Whether an attempt has seen the member in a committed configuration. */
        private volatile boolean wasMember;

        Execution(MembershipChange change) {
            this.change = change;
            this.id = change.id();
        }

        boolean removesSelf() {
            return change instanceof MembershipChange.Remove && id.equals(self);
        }

        CompletableFuture<Membership> attempt(RetryLoop<Membership> loop) {
            return RetryLoop.readBarrier(node).thenCompose(index -> advance(loop));
        }

        private CompletableFuture<Membership> advance(RetryLoop<Membership> loop) {
            Members current = node.members();
            Members committed = events.committed();
            checkIdentity(current, committed);
            Members next = change.applyTo(current);
            if (next.equals(current)) {
                if (change.isDone(current) && change.isDone(committed)) {
                    return CompletableFuture.completedFuture(new Membership(committed));
                }
                throw waiting(committed);
            }
            checkQuorum(current, next);
            loop.beginWrite();
            // A forwarded change that a new leader never saw would use up the whole timeout.
            ChangeOutcome lost = new ChangeOutcome.Unknown(Reason.TIMED_OUT);
            CompletableFuture<ChangeOutcome> answer = node.changeMembers(current, next).copy();
            RequestTimer.scheduleUnlessDone(
                    answer, 2 * electionTimeoutNanos, () -> answer.complete(lost));
            return answer.thenApply(outcome -> {
                if (outcome instanceof ChangeOutcome.Changed && removesSelf()) {
                    return new Membership(next);
                }
                throw continueAfter(outcome, next);
            });
        }

        /** Ids are never reused, so a removal is final and a wrong id must not pass as removed. */
        private void checkIdentity(Members current, Members committed) {
            boolean listed = current.all().contains(id);
            boolean removed = !listed && (wasMember || node.isRemoved(id));
            if (change instanceof MembershipChange.Remove) {
                wasMember |= listed;
                if (!removed) {
                    MembershipChange.requireMember(current, id);
                }
            } else if (removed) {
                throw MembershipChange.invalid(id, "was removed, and an id cannot be used again");
            } else {
                wasMember |= listed && committed.all().contains(id);
            }
        }

        /** A configuration takes effect when it is appended, so one without a quorum is final. */
        private void checkQuorum(Members current, Members next) {
            if (next.voters().equals(current.voters())) {
                return;
            }
            List<Long> down =
                    next.voters().stream()
                            .filter(voter -> !isConnected(voter))
                            .map(ServerId::value)
                            .toList();
            if (2 * down.size() >= next.voters().size()) {
                throw new RaftException(
                        FailureReason.TIMED_OUT,
                        ("without member %d the cluster would have no majority, because the voters"
                                        + " %s are not connected; start or remove those first")
                                .formatted(id.value(), down));
            }
        }

        private RaftException waiting(Members committed) {
            String message = "the change of member " + id.value() + " is not committed yet";
            if (committed.joining().contains(id)) {
                message =
                        "member %d is a learner, and becomes a voter once it has caught up; %s"
                                .formatted(
                                        id.value(),
                                        isConnected(id)
                                                ? "it is connected, and counts as caught up when it"
                                                        + " has applied the log"
                                                : "it is not connected, so check that it was"
                                                        + " started with join and listens at "
                                                        + new Membership(committed)
                                                                .addresses()
                                                                .get(id.value()));
            }
            return new RaftException(FailureReason.TIMED_OUT, message, true);
        }

        /** Even after {@code Changed}, only the next attempt sees the target state here. */
        private RaftException continueAfter(ChangeOutcome outcome, Members next) {
            return switch (outcome) {
                case ChangeOutcome.Changed() -> waiting(next);
                case ChangeOutcome.Unknown(Reason why) -> RaftException.ofWrite(why);
                case ChangeOutcome.Refused(Refusal why) ->
                        why == Refusal.BAD_CONFIGURATION
                                ? MembershipChange.invalid(
                                        id,
                                        "cannot be added: its id was removed, or the cluster"
                                                + " already has 64 members")
                                : new RaftException(
                                        FailureReason.BUSY,
                                        "the leader cannot change the membership now: " + why);
            };
        }
    }
}

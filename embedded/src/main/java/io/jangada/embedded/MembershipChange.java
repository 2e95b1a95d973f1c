package io.jangada.embedded;

import io.jangada.node.boot.Readmission;
import io.jangada.node.boot.Readmissions;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;

import java.util.List;

/**
 * A requested change of one member. It names a target state rather than a step, so repeating it
 * after an unknown outcome is safe.
 */
sealed interface MembershipChange {
    ServerId id();

    /**
     * Returns the configuration to propose, or {@code current} if nothing is left to propose.
     *
     * @throws RaftException if the change does not fit {@code current}
     */
    Members applyTo(Members current);

    /** Whether {@code members} has the target state. */
    boolean isDone(Members members);

    /** Adds a learner. If {@code voter}, the leader promotes it once it has caught up. */
    record Add(ServerId id, String url, boolean voter) implements MembershipChange {
        @Override
        public Members applyTo(Members current) {
            if (!current.all().contains(id)) {
                return withUrl(voter ? current.withJoining(id) : current.withLearner(id), id, url);
            }
            if (!withUrl(current, id, url).equals(current)) {
                throw invalid(id, "already has another address; see changeAddress");
            }
            if (!voter && (current.isVoter(id) || current.joining().contains(id))) {
                throw invalid(id, "was already added as a voter");
            }
            return voter ? new Promote(id).applyTo(current) : current;
        }

        @Override
        public boolean isDone(Members members) {
            return voter ? members.voters().contains(id) : members.learners().contains(id);
        }
    }

    record Promote(ServerId id) implements MembershipChange {
        @Override
        public Members applyTo(Members current) {
            return requireMember(current, id).isVoter(id) ? current : current.withJoining(id);
        }

        @Override
        public boolean isDone(Members members) {
            return members.voters().contains(id);
        }
    }

    record Remove(ServerId id) implements MembershipChange {
        @Override
        public Members applyTo(Members current) {
            if (current.voters().size() == 1 && current.voters().contains(id)) {
                throw invalid(id, "is the only voter");
            }
            return current.all().contains(id)
                    ? assign(current.without(id), id, List.of())
                    : current;
        }

        @Override
        public boolean isDone(Members members) {
            return !members.voters().isEmpty() && !members.all().contains(id);
        }
    }

    record Move(ServerId id, String url) implements MembershipChange {
        @Override
        public Members applyTo(Members current) {
            return withUrl(requireMember(current, id), id, url);
        }

        @Override
        public boolean isDone(Members members) {
            return List.of(url).equals(addresses(members).urls().get(id));
        }
    }

    record Readmit(ServerId id, Readmission readmission) implements MembershipChange {
        @Override
        public Members applyTo(Members current) {
            Readmission last = Readmissions.of(requireMember(current, id)).get(id);
            // Two directories must never share a number.
            if (last != null
                    && last.number() >= readmission.number()
                    && !last.equals(readmission)) {
                throw invalid(id, "was re-admitted with another directory meanwhile");
            }
            return Readmissions.with(current, id, readmission);
        }

        @Override
        public boolean isDone(Members members) {
            return readmission.equals(Readmissions.of(members).get(id));
        }
    }

    static Members requireMember(Members current, ServerId id) {
        if (!current.all().contains(id)) {
            throw invalid(id, "is not in the cluster");
        }
        return current;
    }

    static RaftException invalid(ServerId id, String why) {
        return new RaftException(FailureReason.INVALID, "member " + id.value() + " " + why);
    }

    private static Members withUrl(Members members, ServerId id, String url) {
        addresses(members)
                .urls()
                .forEach((other, urls) -> {
                    if (!other.equals(id) && urls.contains(url)) {
                        throw invalid(other, "already has the address " + PeerUrls.toAddress(url));
                    }
                });
        return assign(members, id, List.of(url));
    }

    private static Members assign(Members members, ServerId id, List<String> urls) {
        return addresses(members).with(id, urls).storeIn(members);
    }

    private static Addresses addresses(Members members) {
        try {
            return Addresses.of(members);
        } catch (Malformed foreign) {
            throw new RaftException(
                    FailureReason.INVALID,
                    "the configuration's addresses cannot be read: " + foreign.what());
        }
    }
}

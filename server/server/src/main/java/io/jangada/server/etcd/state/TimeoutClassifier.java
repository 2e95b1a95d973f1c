package io.jangada.server.etcd.state;

import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import java.util.Collection;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Chooses the error for a proposal that timed out. Like etcd, it names a probable cause: a leader
 * change or a lost connection. It names neither if there is no leader at the timeout. etcd
 * considers elections up to two election timeouts after the proposal started; this class considers
 * those until it timed out.
 *
 * @param voters supplies the current voters
 * @param connected whether a member has been connected to this one continuously since a given
 *     {@link System#nanoTime}
 */
public record TimeoutClassifier(
        Supplier<? extends Collection<ServerId>> voters, BiPredicate<ServerId, Long> connected) {

    /**
     * Returns the error for a proposal that started at {@code startNanos}, when this member's
     * status was {@code atStart}.
     */
    public EtcdError classify(long startNanos, Status atStart, Status now) {
        ServerId leader = now.leader();
        if (leader == null) {
            return EtcdError.TIMED_OUT;
        }
        if (atStart.leader() == null || atStart.currentTerm() != now.currentTerm()) {
            return EtcdError.LEADER_FAILED;
        }
        boolean reached =
                leader.equals(now.self())
                        ? isConnectedToQuorum(leader, startNanos)
                        : connected.test(leader, startNanos);
        return reached ? EtcdError.TIMED_OUT : EtcdError.CONNECTION_LOST;
    }

    boolean isConnectedToQuorum(ServerId self, long startNanos) {
        Collection<ServerId> members = voters.get();
        long reached =
                members.stream()
                        .filter(member -> member.equals(self) || connected.test(member, startNanos))
                        .count();
        return 2 * reached > members.size();
    }
}

package io.jangada.sim.check;

import io.jangada.raft.Input;
import io.jangada.raft.Message;
import io.jangada.raft.Output;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.TreeMap;

/**
 * I10: a server votes for at most one candidate in a term, even across restarts (Raft paper §5.2).
 */
final class SingleVotePerTerm extends Invariant {
    private record Ballot(long term, ServerId voter, int disk) implements Comparable<Ballot> {
        @Override
        public int compareTo(Ballot other) {
            int order = Long.compare(term, other.term);
            order = order != 0 ? order : voter.compareTo(other.voter);
            return order != 0 ? order : Integer.compare(disk, other.disk);
        }
    }

    private final TreeMap<Ballot, ServerId> votes = new TreeMap<>();

    SingleVotePerTerm() {
        super("I10");
    }

    @Override
    @Nullable String onOutput(
            ClusterView cluster, ShadowMember server, @Nullable Input input, Output output) {
        if (!(output instanceof Output.Send(var to, var message))) {
            return null;
        }
        return switch (message) {
            case Message.RequestVote request -> recordVote(server, request.term(), server.id());
            case Message.RequestVoteReply(long term, boolean granted) ->
                    granted ? recordVote(server, term, to) : null;
            default -> null;
        };
    }

    private @Nullable String recordVote(ShadowMember server, long term, ServerId candidate) {
        ServerId other =
                votes.putIfAbsent(new Ballot(term, server.id(), server.diskNumber), candidate);
        return other == null || other.equals(candidate)
                ? null
                : "%s voted twice in term %d, for %s and for %s"
                        .formatted(server, term, other, candidate);
    }
}

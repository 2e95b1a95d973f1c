package io.jangada.playground.timeline;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One server as the page shows it. Other servers are referred to by name.
 *
 * @param role null if the server is down or its role is unknown
 * @param term -1 if it is unknown
 * @param votes the servers whose votes or pre-votes a candidate has counted
 * @param electionAtMicros when the core's election timer expires, or -1 if none is running
 * @param peers a leader's progress for each follower
 * @param driver null unless the playground itself runs the server
 */
public record ServerView(
        String id,
        String name,
        Condition condition,
        @Nullable Standing role,
        long term,
        @Nullable String votedFor,
        @Nullable String leader,
        List<String> votes,
        long electionAtMicros,
        Configuration configuration,
        LogView log,
        List<Progress> peers,
        @Nullable DriverState driver) {

    /** Whether a server runs. */
    public enum Condition {
        RUNNING,
        STOPPED,
        POWERED_OFF,
        /** A peer of the member that made a recording, known only from that member's state. */
        REMOTE
    }

    /** The latest configuration in a server's log. It is joint if {@code outgoing} has servers. */
    public record Configuration(List<String> voters, List<String> outgoing, List<String> learners) {
        static Configuration of(Members members) {
            return new Configuration(
                    ServerNames.of(members.voters()),
                    ServerNames.of(members.outgoing()),
                    ServerNames.of(members.learners()));
        }
    }

    /** A leader's nextIndex and matchIndex for one follower. */
    public record Progress(String name, long next, long match) {}

    /**
     * The state outside the core.
     *
     * @param value the value of x in the state machine
     * @param download the progress of a snapshot download; empty if there is none
     */
    public record DriverState(
            long value, boolean slowDisk, boolean syncing, int pendingReads, String download) {}

    /** Returns the view of a running core. */
    public static ServerView of(
            Raft raft, long electionAtMicros, LogView log, @Nullable DriverState driver) {
        Status status = raft.status();
        return new ServerView(
                status.self().toString(),
                ServerNames.of(status.self()),
                Condition.RUNNING,
                status.role(),
                status.currentTerm(),
                nameOrNull(raft.votedFor()),
                nameOrNull(status.leader()),
                ServerNames.of(raft.grantedVotes()),
                electionAtMicros,
                Configuration.of(raft.members()),
                log,
                raft.peers().stream()
                        .map(peer ->
                                new Progress(
                                        ServerNames.of(peer.peer()),
                                        peer.nextIndex(),
                                        peer.matchIndex()))
                        .toList(),
                driver);
    }

    /** Returns the view of a server that is down or remote, from what is known of it. */
    public static ServerView withoutCore(
            ServerId id,
            Condition condition,
            @Nullable Standing role,
            long term,
            @Nullable ServerId votedFor,
            Members members,
            LogView log,
            @Nullable DriverState driver) {
        return new ServerView(
                id.toString(),
                ServerNames.of(id),
                condition,
                role,
                term,
                nameOrNull(votedFor),
                null,
                List.of(),
                -1,
                Configuration.of(members),
                log,
                List.of(),
                driver);
    }

    private static @Nullable String nameOrNull(@Nullable ServerId id) {
        return id == null ? null : ServerNames.of(id);
    }
}

package io.jangada.server.recover;

import io.jangada.database.ForkRequest;
import io.jangada.kv.Histories;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * One place that may hold a cluster's data, and what was found there.
 *
 * @param name the endpoint, path or location, as a command takes it
 * @param detail what the state does not say, such as the damage; may be empty
 * @param contents null if they cannot be read
 * @param member null for a backup, or if it cannot be read
 */
public record Copy(
        String name,
        Kind kind,
        State state,
        String detail,
        @Nullable Contents contents,
        @Nullable Member member) {

    /** Where a copy is. */
    public enum Kind {
        ENDPOINT,
        DIRECTORY,
        BACKUP_FILE,
        CONTINUOUS_BACKUP
    }

    /** What can be done with a copy. */
    public enum State {
        HAS_LEADER("running, with a leader"),
        NO_LEADER("running, without a leader"),
        /** It may lead a cluster that should not exist, or serve nothing. */
        HISTORY_ALARM("running, with a history alarm"),
        SILENT("does not respond"),
        /** Something runs there, and may have a leader. */
        NO_STATUS("does not tell its status"),
        IN_USE("in use by a running member"),
        SOUND("sound"),
        /** Its contents are those that a repair would keep, or a backup's last good moment. */
        DAMAGED("damaged"),
        /** Its store may differ from the other members' stores. */
        DISPUTED("has the alarm CORRUPT"),
        UNUSABLE("unusable"),
        /** It exists or has existed, and may hold more than every other copy. */
        UNREAD("cannot be read"),
        /** Files that a repair or a start has replaced. No member can start from them. */
        DISCARDED("not read"),
        EMPTY("empty");

        private final String text;

        State(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    /**
     * The store of a copy.
     *
     * @param clusterId 0 if the copy does not name its cluster
     * @param revision with the whole log applied for a directory, but not for an endpoint
     * @param authRevision counts the changes of users and roles; 0 for an endpoint
     * @param pendingFork what a restore, force or repair has left for the next start, or null
     * @param lastWriteMillis since 1970; {@link Long#MAX_VALUE} if it is unknown
     */
    public record Contents(
            long clusterId,
            Histories histories,
            long revision,
            long authRevision,
            @Nullable ForkRequest pendingFork,
            long lastWriteMillis) {
        public Contents(
                long clusterId,
                Histories histories,
                long revision,
                long authRevision,
                @Nullable ForkRequest pendingFork) {
            this(clusterId, histories, revision, authRevision, pendingFork, Long.MAX_VALUE);
        }
    }

    /**
     * The member that a directory or an endpoint belongs to.
     *
     * @param peers all members of its latest configuration, as far as they are known
     * @param term of its last usable log entry; 0 for an endpoint
     * @param index of that entry; 0 for an endpoint
     * @param canVote whether it runs, or would start as it is
     */
    public record Member(
            ServerId id,
            Members configuration,
            List<Peer> peers,
            long term,
            long index,
            boolean canVote) {
        public Member {
            peers = List.copyOf(peers);
        }

        public Optional<Peer> self() {
            return peers.stream().filter(peer -> peer.id().equals(id)).findAny();
        }

        List<Peer> others() {
            return peers.stream().filter(peer -> !peer.id().equals(id)).toList();
        }
    }

    /** A member of a configuration. Its name is empty if the copy does not record it. */
    public record Peer(ServerId id, String name, List<String> urls) {
        public Peer {
            urls = List.copyOf(urls);
        }

        String nameOrId() {
            return name.isEmpty() ? id.toString() : name;
        }
    }

    /** Returns a copy of which nothing can be read. */
    public static Copy unread(String name, Kind kind, State state, String detail) {
        return new Copy(name, kind, state, detail, null, null);
    }

    /** Returns this directory as one that a recovery has kept: it is older, and does not start. */
    public Copy asKept() {
        return new Copy(
                name,
                kind,
                state,
                detail,
                contents == null
                        ? null
                        : new Contents(
                                contents.clusterId(),
                                contents.histories(),
                                contents.revision(),
                                contents.authRevision(),
                                null,
                                0),
                member == null
                        ? null
                        : new Member(
                                member.id(),
                                member.configuration(),
                                member.peers(),
                                member.term(),
                                member.index(),
                                false));
    }

    public Contents requireContents() {
        return Objects.requireNonNull(contents, name);
    }

    public Member requireMember() {
        return Objects.requireNonNull(member, name);
    }

    boolean isRunning() {
        return state == State.HAS_LEADER
                || state == State.NO_LEADER
                || state == State.HISTORY_ALARM
                || state == State.IN_USE;
    }

    public boolean isBackup() {
        return kind == Kind.BACKUP_FILE || kind == Kind.CONTINUOUS_BACKUP;
    }

    /** Whether this is a continuous backup that restores only up to {@link #revision}. */
    public boolean isIncompleteBackup() {
        return kind == Kind.CONTINUOUS_BACKUP && state == State.DAMAGED;
    }

    public long revision() {
        return requireContents().revision();
    }

    long authRevision() {
        return requireContents().authRevision();
    }

    boolean hasPendingFork() {
        return contents != null && contents.pendingFork() != null;
    }

    public ForkRequest requirePendingFork() {
        return Objects.requireNonNull(requireContents().pendingFork(), name);
    }

    /** Whether both hold the data of one member of one cluster. */
    boolean isSameMember(Copy other) {
        return contents != null
                && other.contents != null
                && member != null
                && other.member != null
                && clusterId() == other.clusterId()
                && member.id().equals(other.member.id());
    }

    long clusterId() {
        return requireContents().clusterId();
    }

    Histories histories() {
        return requireContents().histories();
    }
}

package io.jangada.embedded;

import io.jangada.node.storage.FileDisk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** The replica for which a {@link ReplicaFactory} is called. It is immutable. */
public final class GroupReplica {
    private final long group;
    private final long memberId;
    private final Path directory;

    /** Describes a replica, for example to test a {@link ReplicaFactory}. */
    public GroupReplica(long group, long memberId, Path directory) {
        this.group = group;
        this.memberId = memberId;
        this.directory = directory;
    }

    /** Returns the group's id. */
    public long group() {
        return group;
    }

    /** Returns the replica's {@linkplain RaftNode#id id} within its group. */
    public long memberId() {
        return memberId;
    }

    /**
     * Returns a directory for the files of a durable state machine. It is empty for a new replica,
     * and is deleted with the replica.
     *
     * @throws UncheckedIOException if it cannot be created
     */
    public Path directory() {
        try {
            FileDisk.create(directory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return directory;
    }

    @Override
    public String toString() {
        return "GroupReplica[group=" + group + ", memberId=" + memberId + "]";
    }
}

package io.jangada.playground.cluster;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import java.util.List;

/** A message in the simulated network. Ids count up from 1 in the order of sending. */
public final class Envelope {
    private final long id;
    private final ServerId from;
    private final ServerId to;
    private final Message message;
    private final long sentAt;

    /** The entries of an append or a snapshot, or the command of a forwarded write. */
    final List<LogEntry> content;

    final long arrivesAt;

    /** Whether it has passed the middle of its link, where a cut or a random loss stops it. */
    boolean pastMiddle;

    Envelope(
            long id,
            ServerId from,
            ServerId to,
            Message message,
            List<LogEntry> content,
            long sentAt,
            long arrivesAt) {
        this.id = id;
        this.from = from;
        this.to = to;
        this.message = message;
        this.content = content;
        this.sentAt = sentAt;
        this.arrivesAt = arrivesAt;
    }

    public long id() {
        return id;
    }

    public ServerId from() {
        return from;
    }

    public ServerId to() {
        return to;
    }

    public Message message() {
        return message;
    }

    public long sentAt() {
        return sentAt;
    }

    long nextEventAt() {
        return pastMiddle ? arrivesAt : (sentAt + arrivesAt) / 2;
    }
}

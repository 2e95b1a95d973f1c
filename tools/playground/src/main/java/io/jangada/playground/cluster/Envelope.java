package io.jangada.playground.cluster;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import java.util.List;

/**
 * A message in the simulated network. Ids count up from 1 in the order of sending.
 *
 * @param content the entries of an append or a snapshot, or the command of a forwarded write
 * @param pastMiddle whether it has passed the middle of its link, where a cut or a random loss
 *     stops it
 */
public record Envelope(
        long id,
        ServerId from,
        ServerId to,
        Message message,
        List<LogEntry> content,
        long sentAt,
        long arrivesAt,
        boolean pastMiddle) {
    Envelope afterMiddle() {
        return new Envelope(id, from, to, message, content, sentAt, arrivesAt, true);
    }

    long nextEventAt() {
        return pastMiddle ? arrivesAt : (sentAt + arrivesAt) / 2;
    }
}

package io.jangada.playground.timeline;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

/**
 * A message on its way between two positions.
 *
 * @param arrivesAt when it arrives, or would have arrived
 * @param lostAt when it was lost, or null
 */
public record MessageView(
        long id,
        String from,
        String to,
        long sentAt,
        long arrivesAt,
        @Nullable Long lostAt,
        MessageContent content) {

    /** Describes a message. */
    public static MessageView of(
            long id,
            ServerId from,
            ServerId to,
            Message message,
            long sentAt,
            long arrivesAt,
            @Nullable Long lostAt) {
        return new MessageView(
                id,
                ServerNames.of(from),
                ServerNames.of(to),
                sentAt,
                arrivesAt,
                lostAt,
                MessageContent.of(message));
    }
}

package io.jangada.playground.timeline;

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
        MessageContent content) {}

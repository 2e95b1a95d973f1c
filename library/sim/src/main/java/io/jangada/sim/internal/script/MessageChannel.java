package io.jangada.sim.internal.script;

import io.jangada.raft.Message;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The messages that one server has sent to another in a script, from which a delivery step selects
 * one.
 */
final class MessageChannel {
    private final Map<Message, ArrayDeque<SentMessage>> undelivered = new HashMap<>();
    private final Map<Message, SentMessage> delivered = new HashMap<>();
    private final Map<Class<?>, List<SentMessage>> byKind = new HashMap<>();

    /** Ignores read tokens, which are opaque and differ after each start. */
    private static Message key(Message message) {
        return switch (message) {
            case Message.ReadIndex request -> new Message.ReadIndex(request.term(), 0);
            case Message.ReadIndexReply response ->
                    new Message.ReadIndexReply(response.term(), 0, response.readIndex());
            default -> message;
        };
    }

    void send(SentMessage envelope) {
        undelivered
                .computeIfAbsent(key(envelope.message), ignored -> new ArrayDeque<>())
                .add(envelope);
        byKind.computeIfAbsent(envelope.message.getClass(), ignored -> new ArrayList<>())
                .add(envelope);
    }

    /**
     * Takes the oldest undelivered message that equals {@code message}. Failing that, returns an
     * equal one that was already delivered, or else the newest of the same kind.
     */
    @Nullable SentMessage takeMatching(Message message) {
        ArrayDeque<SentMessage> same = undelivered.get(key(message));
        SentMessage found = same == null ? null : same.poll();
        if (found == null) {
            found = delivered.get(key(message));
        }
        return found == null ? takeByPosition(message, 0) : markDelivered(found);
    }

    /**
     * Takes the message of the same kind as {@code message} that was followed by {@code newer}
     * others of that kind.
     */
    @Nullable SentMessage takeByPosition(Message message, int newer) {
        List<SentMessage> all = byKind.getOrDefault(message.getClass(), List.of());
        if (all.size() <= newer) {
            return null;
        }
        SentMessage found = all.get(all.size() - 1 - newer);
        ArrayDeque<SentMessage> same = undelivered.get(key(found.message));
        if (same != null) {
            same.remove(found);
        }
        return markDelivered(found);
    }

    private SentMessage markDelivered(SentMessage envelope) {
        delivered.put(key(envelope.message), envelope);
        return envelope;
    }

    int countNewer(SentMessage envelope) {
        List<SentMessage> all = byKind.getOrDefault(envelope.message.getClass(), List.of());
        return all.size() - 1 - all.lastIndexOf(envelope);
    }
}

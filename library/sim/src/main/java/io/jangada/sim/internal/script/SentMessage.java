package io.jangada.sim.internal.script;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import java.util.List;

/** A message that a core sent in a script. It may be delivered any number of times, or never. */
final class SentMessage {
    final ServerId from;
    final ServerId to;
    final Message message;
    final List<Payload> payloads;

    /** The step in which it was sent, from 0. */
    final int sentAt;

    /** The last step so far in which it was delivered, or -1. */
    int deliveredAt = -1;

    SentMessage(ServerId from, ServerId to, Message message, List<Payload> payloads, int sentAt) {
        this.from = from;
        this.to = to;
        this.message = message;
        this.payloads = payloads;
        this.sentAt = sentAt;
    }
}

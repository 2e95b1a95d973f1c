package io.jangada.sim.explore.model;

import io.jangada.raft.Message;

/** A message in flight in the model, with its sender and receiver. */
public record ModelMessage(int from, int to, Message message) {
    public ModelMessage renamed(int[] names) {
        return new ModelMessage(names[from], names[to], message);
    }

    @Override
    public String toString() {
        return from + " -> " + to + " " + message;
    }
}

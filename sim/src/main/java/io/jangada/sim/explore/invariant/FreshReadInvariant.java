package io.jangada.sim.explore.invariant;

import io.jangada.raft.Output;
import io.jangada.sim.explore.model.ReadTicket;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/** Checks I18: a read sees every entry that was committed before it began. */
final class FreshReadInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "I18";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        for (Output.ReadReady read : turn.reads()) {
            long committed = ReadTicket.committedAtStart(read.ticket());
            if (read.readIndex() < committed) {
                return "server %d serves a read at index %d, but %d was committed before it began"
                        .formatted(turn.after().self, read.readIndex(), committed);
            }
        }
        return null;
    }
}

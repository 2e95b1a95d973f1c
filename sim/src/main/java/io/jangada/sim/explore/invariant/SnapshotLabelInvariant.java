package io.jangada.sim.explore.invariant;

import io.jangada.raft.Message;
import io.jangada.sim.explore.model.ModelMessage;
import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

/**
 * Checks I13: an offered snapshot has the term and the configuration of its index. I5 checks its
 * content once it is installed.
 */
final class SnapshotLabelInvariant implements ModelInvariant.OfTransition {
    @Override
    public String name() {
        return "I13";
    }

    @Override
    public @Nullable String check(ServerTransition turn) {
        ServerState sender = turn.after();
        for (ModelMessage sent : turn.sent()) {
            if (sent.message() instanceof Message.InstallSnapshot offer) {
                long index = offer.snapshot().lastIncludedIndex();
                if (index > sender.commit
                        || !offer.snapshot().equals(sender.bounds.snapshotAt(sender.log, index))) {
                    return "%s does not match its sender %s".formatted(sent, sender);
                }
            }
        }
        return null;
    }
}

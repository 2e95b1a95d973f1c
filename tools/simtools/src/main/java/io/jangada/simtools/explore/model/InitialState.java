package io.jangada.simtools.explore.model;

import io.jangada.node.boot.LogPosition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The state from which the search begins. A model of replication or founding begins with empty
 * disks. For every other feature, one fixed run first elects server 1 and commits its no-op, so
 * that the bounds are spent on the feature.
 */
public final class InitialState {
    public static final int LEADER = 1;

    /** The server that lags, in a feature that needs one. */
    public static final int LAGGING = 3;

    /** The entry that the lagging server has missed. It also stands for its re-admission. */
    public static final LogPosition MISSED = new LogPosition(2, 1);

    /** Larger than any proposal of the search. */
    private static final int MISSED_SIZE = 8;

    private final Reductions reductions;
    private final ServerState[] servers;
    private final List<ModelMessage> delayed = new ArrayList<>();
    private HistoryVariables history;
    private boolean lagging;

    public InitialState(ModelBounds bounds, Reductions reductions) {
        this.reductions = reductions;
        history = HistoryVariables.empty(bounds.servers(), bounds.terms());
        servers = new ServerState[bounds.servers() + 1];
        for (int server = 1; server < servers.length; server++) {
            servers[server] = ModelDriver.startEmpty(bounds, reductions, server);
        }
        ServerState empty = servers[bounds.servers()];
        switch (bounds.feature()) {
            case REPLICATION, FOUNDING -> {}
            case MEMBERSHIP, READ, FAILOVER, REPAIR, PROMOTION -> elect();
            case QUIESCENCE, TRANSFER -> {
                elect();
                run(LEADER, MoveKind.LEASE_READ.event(ReadTicket.of(0, 1)), null);
            }
            case SNAPSHOT, SUSPECT -> electAndLag();
            case READMISSION -> {
                electAndLag();
                servers[LAGGING] = empty;
            }
        }
    }

    public ClusterModelState cluster() {
        return new ClusterModelState(servers, history);
    }

    /** The messages in flight. Their connections have broken, and their senders do not know yet. */
    public List<ModelMessage> delayed() {
        return delayed;
    }

    private void elect() {
        for (int server = 1; server < servers.length; server++) {
            run(server, MoveKind.SILENCE.event(), null);
        }
        run(LEADER, MoveKind.ELAPSE.event(), null);
        run(LEADER, MoveKind.HEARTBEAT.event(), null);
    }

    private void electAndLag() {
        elect();
        lagging = true;
        run(LEADER, MoveKind.PROPOSE.event(MISSED_SIZE), null);
    }

    /** Applies an event, and then all the writes and deliveries that follow from it. */
    private void run(int server, int event, @Nullable ModelMessage received) {
        ServerTransition transition =
                ModelDriver.apply(servers[server], event, received, reductions);
        if (transition.failure() != null) {
            throw new IllegalStateException(
                    "server "
                            + server
                            + " stops before the search begins: "
                            + transition.failure());
        }
        ServerState after = transition.after();
        servers[server] = after;
        history = history.after(transition, 0);
        if (!after.disk.pending().isEmpty()) {
            run(server, (after.canSave ? MoveKind.SAVE : MoveKind.FORCE).event(), null);
        }
        for (ModelMessage message : transition.sent()) {
            if (lagging && message.to() == LAGGING) {
                delayed.add(message);
            } else {
                run(message.to(), MoveKind.DELIVER.event(), message);
            }
        }
    }
}

package io.jangada.simtools.explore.search;

import io.jangada.sim.check.Violation;
import io.jangada.simtools.explore.model.ClusterModelState;
import io.jangada.simtools.explore.model.InitialState;
import io.jangada.simtools.explore.model.ModelFeature;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.ServerState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks that a state is not a dead end: once faults stop, a leader is elected, it has every
 * committed entry, and all members apply its whole log. Runs one fixed, fair continuation in which
 * every write becomes durable, every message arrives and the servers time out in turn.
 */
final class RecoveryCheck {
    static final String NAME = "healing";
    private static final int ROUNDS_PER_SERVER = 4;
    private static final int DELIVERIES_MAX = 5000;

    private final ServerTransitions servers;
    private final int count;
    private final int[] serverStates;
    private final ArrayDeque<Integer> inFlight = new ArrayDeque<>();
    private @Nullable Violation failure;

    /** One event of the continuation, with the interned state that the server had before it. */
    record Event(int server, int serverState, int event) {}

    private final List<Event> events = new ArrayList<>();

    RecoveryCheck(ServerTransitions servers) {
        this.servers = servers;
        this.count = servers.bounds.servers();
        serverStates = new int[count + 1];
    }

    /** Returns the events of the most recent continuation. */
    List<Event> events() {
        return List.copyOf(events);
    }

    /**
     * Runs the continuation from {@code state} and returns the violation, or null if it recovers.
     */
    @Nullable Violation check(PackedState state) {
        begin(state);
        for (int i = state.messagesStart(); i < state.size; i++) {
            inFlight.add(state.numbers[i]);
        }
        reconnect(state);
        long[] committed = servers.histories.value(state.history()).committed();
        for (int round = 0; round < ROUNDS_PER_SERVER * count && failure == null; round++) {
            heartbeats();
            if (failure == null && hasRecovered(committed)) {
                return null;
            }
            timeOut(1 + round % count);
        }
        fail("a fault-free continuation does not elect a leader that all servers follow");
        return failure;
    }

    /**
     * Checks QU3: even if every message in flight is lost and no server campaigns, a server stays
     * quiet only with a leader that all servers follow.
     */
    @Nullable Violation checkQuietServers(PackedState state) {
        begin(state);
        reconnect(state);
        for (int round = 0; round < count && hasQuietServer(); round++) {
            heartbeats();
        }
        if (failure == null
                && hasQuietServer()
                && !hasRecovered(servers.histories.value(state.history()).committed())) {
            failure =
                    new Violation(
                            "QU3", "a server stays quiet without a leader that all servers follow");
        }
        return failure;
    }

    private boolean hasQuietServer() {
        return IntStream.rangeClosed(1, count).anyMatch(each -> server(each).isQuiet());
    }

    private void begin(PackedState state) {
        failure = null;
        events.clear();
        inFlight.clear();
        for (int server = 1; server <= count; server++) {
            serverStates[server] = state.serverState(server);
        }
    }

    private void reconnect(PackedState state) {
        for (int server = 1; server <= count; server++) {
            for (int peer = 1; peer <= count; peer++) {
                boolean founders =
                        servers.bounds.feature() == ModelFeature.FOUNDING && peer != server;
                if (founders) {
                    int hello = server(server).handshake().hello();
                    applyEvent(peer, MoveKind.HELLO.event(hello));
                    applyEvent(server, server(peer).handshake().answer(hello).event(peer));
                }
                if (founders || state.isBroken(server, peer)) {
                    applyEvent(server, MoveKind.LOST.event(peer));
                }
            }
            if (state.awaitsConnection(server)) {
                applyEvent(server, MoveKind.CONNECT.event(InitialState.LEADER));
            }
            persistAll(server);
        }
        deliverAll();
    }

    private void heartbeats() {
        for (int server = 1; server <= count && failure == null; server++) {
            if (server(server).isLeader()) {
                applyEvent(server, MoveKind.HEARTBEAT.event());
            } else if (servers.bounds.feature() == ModelFeature.QUIESCENCE) {
                applyEvent(server, MoveKind.WAKE_CALL.event());
            }
            if (server(server).isDamaged()) {
                applyEvent(server, MoveKind.RETRY.event());
            }
        }
        deliverAll();
    }

    private void timeOut(int candidate) {
        for (int server = 1; server <= count && failure == null; server++) {
            applyEvent(server, MoveKind.SILENCE.event());
        }
        if (failure == null && !server(candidate).isLeader()) {
            applyEvent(candidate, MoveKind.ELAPSE.event());
        }
        deliverAll();
    }

    private void deliverAll() {
        for (int i = 0; i < DELIVERIES_MAX && failure == null; i++) {
            Integer message = inFlight.poll();
            if (message == null) {
                return;
            }
            applyEvent(servers.messages.value(message).to(), MoveKind.DELIVER.event(message));
        }
        fail("the servers never stop exchanging messages");
    }

    private void applyEvent(int server, int event) {
        step(server, event);
        persistAll(server);
    }

    private void persistAll(int server) {
        while (failure == null && !server(server).disk.pending().isEmpty()) {
            step(server, (server(server).canSave ? MoveKind.SAVE : MoveKind.FORCE).event());
        }
        if (failure == null
                && servers.bounds.isSlow(server)
                && server(server).applied < server(server).commit) {
            applyEvent(server, MoveKind.APPLY.event());
        }
        if (failure == null && server(server).isDownloading()) {
            applyEvent(server, MoveKind.INSTALL.event());
        }
    }

    private void step(int server, int event) {
        events.add(new Event(server, serverStates[server], event));
        InternedTransition effect = servers.effect(serverStates[server], event);
        Violation broken = effect.violation();
        if (broken != null) {
            String description = broken.sentence() + ", during the fault-free continuation";
            failure = new Violation(broken.invariant(), description);
            return;
        }
        serverStates[server] = effect.next();
        for (int message : effect.sent()) {
            inFlight.add(message);
        }
    }

    private void fail(String description) {
        if (failure == null) {
            failure = new Violation(NAME, description);
        }
    }

    private ServerState server(int server) {
        return servers.states.value(serverStates[server]);
    }

    private boolean hasRecovered(long[] committed) {
        List<ServerState> leaders =
                IntStream.rangeClosed(1, count)
                        .mapToObj(this::server)
                        .filter(ServerState::isLeader)
                        .toList();
        return leaders.size() == 1
                && ClusterModelState.isPrefix(committed, committed.length, leaders.getFirst().log)
                && allFollow(leaders.getFirst());
    }

    private boolean allFollow(ServerState leader) {
        for (int server = 1; server <= count; server++) {
            ServerState each = server(server);
            boolean same =
                    each.term == leader.term
                            && each.applied == leader.log.length
                            && each.log.length == leader.log.length
                            && ClusterModelState.isPrefix(
                                    leader.log, leader.log.length, each.disk.log());
            if (!same && !each.wasWiped() && leader.members().contains(server)) {
                return false;
            }
        }
        return true;
    }
}

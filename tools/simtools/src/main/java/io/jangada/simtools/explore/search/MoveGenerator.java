package io.jangada.simtools.explore.search;

import io.jangada.raft.Message;
import io.jangada.raft.Standing;
import io.jangada.simtools.explore.model.HistoryVariables;
import io.jangada.simtools.explore.model.InitialState;
import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.ModelDamage;
import io.jangada.simtools.explore.model.ModelFeature;
import io.jangada.simtools.explore.model.ModelHandshake;
import io.jangada.simtools.explore.model.ModelMessage;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.ReadTicket;
import io.jangada.simtools.explore.model.Reductions;
import io.jangada.simtools.explore.model.ServerState;
import io.jangada.simtools.explore.model.ServerTransition;

import java.util.Arrays;
import java.util.Set;

/** Enumerates the moves that are enabled in a state, with the successor state of each. */
final class MoveGenerator {
    /** Receives one move. {@code next} is valid only during the call. */
    interface Visitor {
        /** Returns whether to continue. */
        boolean visit(Move move, InternedTransition effect, PackedState next);
    }

    private final ModelBounds bounds;
    private final Reductions reductions;
    private final ServerTransitions servers;
    private final DeadMessageFilter dead;
    private final Move move = new Move();
    private final PackedState next;
    private PackedState state;
    private Visitor visitor;
    private boolean running;

    /** The move that led to the state; it lets independent moves be made in one order only. */
    private Move last = new Move();

    MoveGenerator(ServerTransitions servers) {
        this.bounds = servers.bounds;
        this.reductions = servers.reductions;
        this.servers = servers;
        dead = new DeadMessageFilter(bounds.terms(), reductions.hearsay());
        next = new PackedState(bounds.servers());
        state = next;
        visitor = (move, effect, unusedNext) -> false;
    }

    PackedState initial() {
        InitialState start = new InitialState(bounds, reductions);
        PackedState initial = new PackedState(bounds.servers());
        for (int server = 1; server <= bounds.servers(); server++) {
            initial.serverState(server, servers.states.intern(start.cluster().servers()[server]));
        }
        initial.history(servers.histories.intern(start.cluster().history()));
        for (ModelMessage message : start.delayed()) {
            int number = servers.messages.intern(message);
            if (!isHeartbeat(number)) {
                initial.addMessage(number);
            }
            initial.markBroken(message.from(), message.to());
        }
        return initial;
    }

    /** Passes every move from state {@code from} to {@code to}, in a deterministic order. */
    void forEachMove(PackedState from, Move incoming, Visitor to) {
        state = from;
        last = incoming;
        visitor = to;
        running = true;
        move.ordinal = 0;
        for (int server = 1; server <= bounds.servers() && running; server++) {
            serverMoves(server, servers.in(state, server));
        }
        for (int i = state.messagesStart(); i < state.size && running; i++) {
            messageMoves(state.numbers[i]);
        }
    }

    private void serverMoves(int server, ServerState serverState) {
        if (serverState.canSave) {
            localMove(MoveKind.SAVE, server, 0);
        }
        if (serverState.disk.canForce()) {
            localMove(MoveKind.FORCE, server, 0);
        }
        if (reductions.hearsay()) {
            learnTermMoves(server, serverState);
        }
        if (serverState.isLeader()) {
            leaderMoves(server);
        } else if (bounds.feature().hasElectionTimeouts()) {
            if (serverState.term < bounds.terms()) {
                localMove(MoveKind.ELAPSE, server, 0);
            }
            if (serverState.hasHeardLeader()) {
                localMove(MoveKind.SILENCE, server, 0);
            }
        }
        if (serverState.role != Standing.FOLLOWER
                && !bounds.feature().hasReads()
                && state.used(PackedState.HEARTBEATS) < bounds.heartbeats()) {
            localMove(MoveKind.HEARTBEAT, server, 0);
        }
        if (bounds.isSlow(server)) {
            if (serverState.applied < serverState.commit) {
                localMove(MoveKind.APPLY, server, 0);
            }
        } else if (state.used(PackedState.CRASHES) < bounds.crashes()) {
            for (int way = 0; way < serverState.crashOutcomeCount; way++) {
                localMove(MoveKind.CRASH, server, way);
            }
        }
        if (state.awaitsConnection(server)) {
            localMove(MoveKind.CONNECT, server, InitialState.LEADER);
        }
        if (serverState.isDownloading()) {
            localMove(MoveKind.INSTALL, server, 0);
        }
        if (bounds.feature() == ModelFeature.FAILOVER
                && !serverState.isLeader()
                && serverState.term < bounds.terms()) {
            localMove(MoveKind.CLOSE, server, 0);
            localMove(MoveKind.FAILOVER, server, 0);
        }
        if (state.used(PackedState.REQUESTS) < bounds.requests()) {
            requestMoves(server, serverState);
        }
        for (int peer = 1; peer <= bounds.servers(); peer++) {
            if (bounds.feature() == ModelFeature.FOUNDING && peer != server) {
                handshakeMoves(serverState.handshake(), peer);
            }
        }
    }

    /** A peer answers a hello once it has recorded it. */
    private void handshakeMoves(ModelHandshake caller, int peer) {
        int hello = caller.hello();
        if (servers.effect(state.serverState(peer), MoveKind.HELLO.event(hello)).idle()) {
            localMove(servers.in(state, peer).handshake().answer(hello), caller.self(), peer);
        } else {
            localMove(MoveKind.HELLO, peer, hello);
        }
        if (caller.mayGiveUp(peer)) {
            localMove(MoveKind.GIVE_UP, caller.self(), peer);
        }
    }

    private void requestMoves(int server, ServerState serverState) {
        int committed = servers.histories.value(state.history()).committed().length;
        int ticket = ReadTicket.of(state.used(PackedState.REQUESTS), committed);
        switch (bounds.feature()) {
            case REPLICATION, READMISSION -> {}
            case FOUNDING -> {
                if (server == ModelHandshake.WIPED) {
                    localMove(MoveKind.WIPE, server, serverState.handshake().incarnation() + 1);
                }
            }
            case MEMBERSHIP -> {
                for (int set = 1; set < 1 << bounds.servers() && serverState.isLeader(); set++) {
                    localMove(MoveKind.CHANGE, server, set << 1);
                }
            }
            case SNAPSHOT -> {
                // A snapshot must not become durable before the term of its entries.
                if (!serverState.canSave) {
                    localMove(MoveKind.COMPACT, server, 0);
                }
            }
            case REPAIR -> {
                if (serverState.isDamaged()) {
                    localMove(MoveKind.RETRY, server, 0);
                } else if (state.used(PackedState.REQUESTS) == 0
                        && serverState.applied < serverState.log.length) {
                    localMove(MoveKind.DAMAGE, server, 0);
                }
            }
            case SUSPECT -> suspectMoves(server, serverState);
            case TRANSFER, PROMOTION -> {
                if (serverState.isLeader()) {
                    successorMoves(server, serverState, ticket);
                }
            }
            case QUIESCENCE -> quiescenceMoves(server, serverState, ticket);
            case READ -> localMove(MoveKind.READ, server, ticket);
            case FAILOVER -> {
                if (serverState.isLeader()) {
                    localMove(MoveKind.READ, server, ticket);
                    localMove(MoveKind.LEASE_READ, server, ticket);
                }
            }
        }
    }

    private void suspectMoves(int server, ServerState serverState) {
        if (serverState.isDamaged()) {
            localMove(MoveKind.RETRY, server, 0);
        } else if (state.used(PackedState.REQUESTS) == 0) {
            for (int damage = 0; damage < ModelDamage.ALL.size(); damage++) {
                localMove(MoveKind.CORRUPT, server, damage);
            }
        }
    }

    private void successorMoves(int leader, ServerState leaderState, int ticket) {
        if (state.used(PackedState.REQUESTS) > 0) {
            localMove(MoveKind.POLL, leader, 0);
        }
        if (bounds.feature() == ModelFeature.PROMOTION) {
            localMove(MoveKind.PROMOTE, leader, 0);
            return;
        }
        localMove(MoveKind.LEASE_READ, leader, ticket);
        // In the last term, the target could not campaign.
        for (int to = 0; to <= bounds.servers() && leaderState.term < bounds.terms(); to++) {
            if (to != leader && leaderState.commit > 0) {
                localMove(MoveKind.TRANSFER, leader, to);
            }
        }
    }

    /** No lease expires in the model, so only a leader that has given it up is asked to use it. */
    private void quiescenceMoves(int server, ServerState serverState, int ticket) {
        if (serverState.isQuiet()) {
            if (serverState.isLeader()) {
                localMove(MoveKind.LEASE_READ, server, ticket);
            }
        } else if (serverState.isLeader()) {
            tryQuiesce(server, 0);
            if (server != InitialState.LAGGING) {
                tryQuiesce(server, InitialState.LAGGING);
            }
        } else if (state.used(PackedState.REQUESTS) > 0) {
            localMove(MoveKind.WAKE_CALL, server, 0);
        }
    }

    private void tryQuiesce(int server, int unreachable) {
        InternedTransition effect =
                servers.effect(state.serverState(server), MoveKind.QUIESCE.event(unreachable));
        if (effect.violation() != null || servers.states.value(effect.next()).isQuiet()) {
            localMove(MoveKind.QUIESCE, server, unreachable);
        }
    }

    /** The server may learn any higher term that is durable on some server. */
    private void learnTermMoves(int server, ServerState serverState) {
        long latest = 0;
        for (int other = 1; other <= bounds.servers(); other++) {
            latest = Math.max(latest, servers.in(state, other).disk.term());
        }
        for (int term = (int) serverState.term + 1; term <= latest; term++) {
            localMove(MoveKind.HEARSAY, server, term);
        }
    }

    private void leaderMoves(int server) {
        // In the last term, a leader that stays can do everything that one that steps down can.
        if (bounds.servers() > 1
                && bounds.feature().hasElectionTimeouts()
                && servers.in(state, server).term < bounds.terms()) {
            localMove(MoveKind.STEP_DOWN, server, 0);
        }
        if (servers.in(state, server).transferTarget() != 0) {
            localMove(MoveKind.ABANDON, server, 0);
        }
        int proposed = state.used(PackedState.ENTRIES);
        if (proposed < bounds.entries()) {
            localMove(MoveKind.PROPOSE, server, proposed + 1);
        }
        for (int peer = 1; peer <= bounds.servers(); peer++) {
            if (state.isBroken(server, peer)) {
                localMove(MoveKind.LOST, server, peer);
            }
        }
    }

    private void localMove(MoveKind kind, int server, int argument) {
        tryMove(kind, server, kind.event(argument), -1);
    }

    private void messageMoves(int number) {
        ModelMessage message = servers.messages.value(number);
        int event = MoveKind.DELIVER.event(number);
        tryMove(MoveKind.DELIVER, message.to(), event, number);
        boolean redeliverable = reductions.votes() && isAboutVotes(number);
        if (!redeliverable && state.used(PackedState.DUPLICATES) < bounds.duplicates()) {
            tryMove(MoveKind.DUPLICATE, message.to(), event, number);
        }
        boolean senderLeads = servers.in(state, message.from()).isLeader();
        if (senderLeads && state.used(PackedState.DROPS) < bounds.drops()) {
            drop(message, number);
        }
    }

    private void tryMove(MoveKind kind, int server, int event, int message) {
        if (!running) {
            return;
        }
        InternedTransition effect = servers.effect(state.serverState(server), event);
        if (effect.idle() && reductions.idle() && kind != MoveKind.CRASH && kind != MoveKind.LOST) {
            return;
        }
        if (servers.states.value(effect.next()).term > bounds.terms()) {
            return; // A sole voter and a removed leader's successor campaign without a timeout.
        }
        if (reductions.prompt() && canDefer(kind, state.serverState(server), event, effect)) {
            return;
        }
        move.set(kind, server, event, message < 0 ? 0 : servers.messages.value(message).from());
        move.rank =
                message < 0 ? kind.event() : MoveKind.DELIVER.event(1 + servers.content(message));
        move.ordinal++;
        if (reductions.independence() && move.isRedundantAfter(last)) {
            return;
        }
        next.set(state);
        next.serverState(server, effect.next());
        if (kind == MoveKind.DELIVER && !(reductions.votes() && isAboutVotes(message))) {
            next.removeMessage(message);
        }
        countAgainstBounds(kind, message);
        updateConnections(kind, server, event, effect);
        updateHistory(effect);
        for (int sent : effect.sent()) {
            next.addMessage(sent);
        }
        removeDeadMessages(server);
        running = visitor.visit(move, effect, next);
    }

    private boolean isAboutVotes(int message) {
        return switch (servers.messages.value(message).message()) {
            case Message.PreVote _, Message.PreVoteReply _ -> true;
            case Message.RequestVote ignored -> true;
            case Message.RequestVoteReply _ -> true;
            default -> false;
        };
    }

    /**
     * Returns whether the event can be deferred until the server's hard state is durable: it sends
     * nothing, and both orders end in the same state.
     */
    private boolean canDefer(MoveKind kind, int serverState, int event, InternedTransition effect) {
        if (kind == MoveKind.SAVE
                || kind == MoveKind.CRASH
                || effect.sent().length > 0
                || effect.violation() != null
                || !servers.states.value(serverState).canSave) {
            return false;
        }
        InternedTransition saved = servers.effect(serverState, MoveKind.SAVE.event());
        InternedTransition late = servers.effect(saved.next(), event);
        InternedTransition early = servers.effect(effect.next(), MoveKind.SAVE.event());
        return late.next() == early.next()
                && late.violation() == null
                && early.violation() == null
                && Arrays.stream(early.sent())
                        .allMatch(message -> sends(saved, message) || sends(late, message));
    }

    private static boolean sends(InternedTransition effect, int message) {
        return Arrays.stream(effect.sent()).anyMatch(each -> each == message);
    }

    private void drop(ModelMessage message, int number) {
        if (!running || (reductions.idle() && state.isBroken(message.from(), message.to()))) {
            return;
        }
        move.set(MoveKind.DROP, message.from(), MoveKind.DELIVER.event(number), message.from());
        move.ordinal++;
        next.set(state);
        next.removeMessage(number);
        next.use(PackedState.DROPS);
        next.markBroken(message.from(), message.to());
        int sender = state.serverState(message.from());
        var unchanged = new InternedTransition(sender, new int[0], false, Set.of(), null, null);
        running = visitor.visit(move, unchanged, next);
    }

    private void countAgainstBounds(MoveKind kind, int message) {
        switch (kind) {
            case PROPOSE -> next.use(PackedState.ENTRIES);
            case CHANGE, COMPACT, READ, LEASE_READ, DAMAGE, RETRY, WIPE, QUIESCE, WAKE_CALL ->
                    next.use(PackedState.REQUESTS);
            case TRANSFER, PROMOTE, POLL, CORRUPT -> next.use(PackedState.REQUESTS);
            case CRASH -> next.use(PackedState.CRASHES);
            case DUPLICATE -> next.use(PackedState.DUPLICATES);
            default -> {}
        }
        if (message >= 0 && isHeartbeat(message)) {
            next.use(PackedState.HEARTBEATS);
        }
    }

    private boolean isHeartbeat(int message) {
        Message content = servers.messages.value(message).message();
        return content instanceof Message.Heartbeat
                || (content instanceof Message.AppendEntries append && append.entries().isEmpty());
    }

    /**
     * Tracks pending connection-loss notifications. A crash creates one for each leader, and a
     * server that stops leading has none.
     */
    private void updateConnections(
            MoveKind kind, int server, int event, InternedTransition effect) {
        if (kind == MoveKind.CONNECT) {
            next.setAwaitsConnection(server, false);
        }
        if (kind == MoveKind.QUIESCE && MoveKind.argument(event) != 0) {
            next.setAwaitsConnection(MoveKind.argument(event), true);
        }
        if (kind == MoveKind.LOST) {
            next.clearBroken(server, MoveKind.argument(event));
        }
        if (kind.restarts()) {
            for (int other = 1; other <= bounds.servers(); other++) {
                if (other != server && servers.in(next, other).isLeader()) {
                    next.markBroken(other, server);
                }
            }
        }
        if (next.brokenConnections() != 0 && !servers.states.value(effect.next()).isLeader()) {
            for (int peer = 1; peer <= bounds.servers(); peer++) {
                next.clearBroken(server, peer);
            }
        }
    }

    private void updateHistory(InternedTransition effect) {
        ServerTransition turn = effect.forHistory();
        if (turn != null) {
            long durableTerm = Long.MAX_VALUE;
            for (int server = 1; server <= bounds.servers(); server++) {
                long term = servers.in(next, server).disk.term();
                durableTerm = Math.min(durableTerm, term);
            }
            HistoryVariables history = servers.histories.value(next.history());
            next.history(servers.histories.intern(history.after(turn, durableTerm)));
        }
    }

    /** Removes the messages that no move can use any more, after an event at {@code server}. */
    private void removeDeadMessages(int server) {
        boolean full = next.used(PackedState.HEARTBEATS) >= bounds.heartbeats();
        int kept = next.messagesStart();
        for (int i = kept; i < next.size; i++) {
            int number = next.numbers[i];
            boolean lost = isHeartbeat(number) && (full || isBesideReads(number));
            if (!lost && !(reductions.dead() && isDead(number, server))) {
                next.numbers[kept++] = number;
            }
        }
        next.size = kept;
    }

    private boolean isBesideReads(int heartbeat) {
        return bounds.feature().hasReads()
                && !(servers.messages.value(heartbeat).message() instanceof Message.Heartbeat beat
                        && beat.round() > 0);
    }

    private boolean isDead(int number, int server) {
        ModelMessage message = servers.messages.value(number);
        return (message.from() == server || message.to() == server)
                && dead.isDead(
                        message, servers.in(next, message.from()), servers.in(next, message.to()));
    }
}

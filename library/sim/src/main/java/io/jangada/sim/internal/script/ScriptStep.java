package io.jangada.sim.internal.script;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;

import java.util.function.UnaryOperator;

/** One event at one server in a script. Most steps correspond to one command of a scenario. */
public sealed interface ScriptStep {
    ServerId at();

    /** The election timeout expires, which also ends leader stickiness. */
    record Elapse(ServerId at) implements ScriptStep {}

    /** Like {@link Elapse}, and the other servers grant their pre-votes at once. */
    record Campaign(ServerId at) implements ScriptStep {}

    /** The server has not heard from a leader for the minimum election timeout. */
    record Silence(ServerId at) implements ScriptStep {}

    record Heartbeat(ServerId at) implements ScriptStep {}

    record QuorumSilent(ServerId at) implements ScriptStep {}

    /** Messages to {@code peer} may have been lost. */
    record Lost(ServerId at, ServerId peer) implements ScriptStep {}

    record Propose(ServerId at, Sizes sizes) implements ScriptStep {}

    record Read(ServerId at, long ticket) implements ScriptStep {}

    record Transfer(ServerId at, ServerId to) implements ScriptStep {}

    /** A vote rejection from an arbitrary peer reveals a higher term. */
    record Hear(ServerId at, long term) implements ScriptStep {}

    /**
     * A message is delivered: this one, or the one that the sender sent instead in this replay.
     *
     * @param newer number of later messages of the same kind sent so far, or -1 if unknown
     */
    record Deliver(ServerId from, ServerId at, Message message, int newer) implements ScriptStep {}

    /** The oldest {@code count} pending hard states become durable. */
    record Save(ServerId at, int count) implements ScriptStep {}

    /** The oldest {@code count} pending appends become durable. */
    record Force(ServerId at, int count) implements ScriptStep {}

    /** The server crashes; a {@link Reboot} follows. */
    record Crash(ServerId at) implements ScriptStep {}

    /**
     * The server crashes and restarts from its durable state.
     *
     * @param saves number of pending hard states that survive as well
     * @param entries number of pending entries that survive as well
     * @param suspectFrom index of the first suspect entry, or 0 for none
     */
    record Reboot(ServerId at, int saves, int entries, long suspectFrom) implements ScriptStep {}

    /** Returns whether the step happens at {@code server} or refers to it. */
    static boolean concerns(ScriptStep step, ServerId server) {
        return step.at().equals(server)
                || switch (step) {
                    case Deliver(var from, var at, var message, var newer) -> from.equals(server);
                    case Lost(var at, var peer) -> peer.equals(server);
                    case Transfer(var at, var to) -> to.equals(server);
                    default -> false;
                };
    }

    /** Returns the step with its server ids mapped by {@code name}. */
    static ScriptStep renamed(ScriptStep step, UnaryOperator<ServerId> name) {
        ServerId at = name.apply(step.at());
        return switch (step) {
            case Elapse ignored -> new Elapse(at);
            case Campaign ignored -> new Campaign(at);
            case Silence ignored -> new Silence(at);
            case Heartbeat ignored -> new Heartbeat(at);
            case QuorumSilent ignored -> new QuorumSilent(at);
            case Lost(var unusedAt, var peer) -> new Lost(at, name.apply(peer));
            case Propose(var unusedAt, var sizes) -> new Propose(at, sizes);
            case Read(var unusedAt, var ticket) -> new Read(at, ticket);
            case Transfer(var unusedAt, var to) -> new Transfer(at, name.apply(to));
            case Hear(var unusedAt, var term) -> new Hear(at, term);
            case Deliver(var from, var unusedAt, var message, var newer) ->
                    new Deliver(name.apply(from), at, message, newer);
            case Save(var unusedAt, var count) -> new Save(at, count);
            case Force(var unusedAt, var count) -> new Force(at, count);
            case Crash ignored -> new Crash(at);
            case Reboot(var unusedAt, var saves, var entries, var suspect) ->
                    new Reboot(at, saves, entries, suspect);
        };
    }
}

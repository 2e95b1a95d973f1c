package io.jangada.sim.explore.search;

import io.jangada.raft.Bytes;
import io.jangada.raft.Codec;
import io.jangada.raft.Entries;
import io.jangada.raft.HardState;
import io.jangada.raft.Input;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Output;
import io.jangada.raft.Probes;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Sizes;
import io.jangada.raft.Standing;
import io.jangada.raft.Start;
import io.jangada.raft.Timeouts;
import io.jangada.sim.explore.invariant.ModelInvariant;
import io.jangada.sim.explore.model.CanonicalCoreState;
import io.jangada.sim.explore.model.ModelDisk;
import io.jangada.sim.explore.model.ModelMessage;
import io.jangada.sim.explore.model.PackedEntry;
import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;
import io.jangada.sim.explore.model.VarintBuffer;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The transition function of a single server. Interns every server state and message that occurs,
 * and computes the effect of each event on each state once, by stepping the real Raft core.
 */
final class ServerTransitions {
    /** Event numbers. The first six are single events; each of the others starts a range. */
    static final int ELAPSE = 0;

    static final int HEARTBEAT = 1;
    static final int QUORUM_SILENT = 2;
    static final int SILENT = 3;
    static final int SAVE = 4;
    static final int FORCE = 5;

    /** PROPOSE + n: the proposal that follows n earlier ones. */
    static final int PROPOSE = 8;

    /** LOST + s: messages to server s may have been lost. */
    static final int LOST = 16;

    /** CRASH + n: a power cut with the n-th result of {@link ModelDisk#crashOutcomes}. */
    static final int CRASH = 32;

    /** HEARSAY + t: a rejection reveals the higher term t. */
    static final int HEARSAY = 128;

    /** LETTER + n: message n arrives. */
    static final int MESSAGE = 160;

    private static final Settings SETTINGS = Settings.of(100, 1000);
    private static final Timeouts SHORTEST = (min, max) -> min;

    private final int count;
    private final Reductions reductions;
    private final int[] identity;
    final InternTable<ServerState> states;
    final InternTable<ModelMessage> messages;

    /** Messages without their sender and receiver. */
    private final InternTable<ModelMessage> contents;

    private final TransitionCache cache = new TransitionCache();

    ServerTransitions(int count, Reductions reductions, List<int[]> renamings) {
        this.count = count;
        this.reductions = reductions;
        identity = renamings.getFirst();
        states = new InternTable<>(ServerState::key, ServerState::renamed, renamings);
        messages = new InternTable<>(ServerTransitions::key, ModelMessage::renamed, renamings);
        contents =
                new InternTable<>(
                        ServerTransitions::key, (envelope, ignored) -> envelope, renamings);
    }

    private static byte[] key(ModelMessage envelope) {
        VarintBuffer key = new VarintBuffer();
        key.writeVarint(envelope.from());
        key.writeVarint(envelope.to());
        key.writeBytes(Codec.encode(envelope.message()).toArray());
        return key.drain();
    }

    int initialState(int self) {
        return states.intern(started(self, ModelDisk.EMPTY));
    }

    /** Returns a number that is the same for equal messages, regardless of sender and receiver. */
    int content(int envelope) {
        return contents.intern(new ModelMessage(0, 0, messages.value(envelope).message()));
    }

    int stepCount() {
        return cache.count();
    }

    InternedTransition effect(int serverState, int event) {
        InternedTransition known = cache.get(serverState, event);
        if (known == null) {
            known = intern(serverState, transition(states.value(serverState), event));
            cache.put(serverState, event, known);
        }
        return known;
    }

    private InternedTransition intern(int serverState, ServerTransition transition) {
        int next = states.intern(transition.after());
        int[] sent = transition.sent().stream().mapToInt(messages::intern).toArray();
        return new InternedTransition(
                next,
                sent,
                next == serverState && sent.length == 0,
                transition.affectsHistory() ? transition : null,
                ModelInvariant.check(transition));
    }

    ServerTransition transition(ServerState before, int event) {
        try {
            if (event >= CRASH && event < HEARSAY) {
                ServerState after =
                        started(before.self, before.disk.crashOutcomes().get(event - CRASH).disk());
                return new ServerTransition(before, after, true, List.of(), null);
            }
            return new EventRunner(before).transition(event);
        } catch (IllegalStateException | Malformed refused) {
            return new ServerTransition(
                    before, before, false, List.of(), String.valueOf(refused.getMessage()));
        }
    }

    private ServerState started(int self, ModelDisk disk) {
        ServerId[] ids = new ServerId[count];
        for (int id = 1; id <= count; id++) {
            ids[id - 1] = new ServerId(id);
        }
        Start start =
                Start.of(
                        new ServerId(self),
                        Members.of(ids),
                        hardState(disk.term(), disk.vote()),
                        entries(1, disk.log()),
                        disk.log().length + 1,
                        0);
        Raft core = new Raft(start, SETTINGS, SHORTEST, Probes.NONE);
        if (reductions.silence()) {
            core.step(new Input.LeaderSilent());
        }
        return new ServerState(new CanonicalCoreState(core.encode(), identity), disk, count);
    }

    private static HardState hardState(long term, int vote) {
        return new HardState(term, vote == 0 ? null : new ServerId(vote));
    }

    private static Entries entries(long first, long[] log) {
        long[] terms = new long[log.length];
        int[] sizes = new int[log.length];
        for (int i = 0; i < log.length; i++) {
            terms[i] = PackedEntry.term(log[i]);
            sizes[i] = PackedEntry.size(log[i]);
        }
        return Entries.of(first, terms, Sizes.of(sizes));
    }

    /** Applies one event to one server, and executes the core's outputs as a driver would. */
    private final class EventRunner {
        private final ServerState before;
        private final Raft core;
        private final Set<ModelMessage> sent = new LinkedHashSet<>();
        private ModelDisk disk;

        EventRunner(ServerState before) throws Malformed {
            this.before = before;
            disk = before.disk;
            core = Raft.decode(Bytes.owned(before.core), SETTINGS, SHORTEST, Probes.NONE);
        }

        ServerTransition transition(int event) {
            switch (event) {
                case ELAPSE -> {
                    step(new Input.LeaderSilent());
                    step(new Input.ElectionElapsed());
                    if (reductions.promises()) {
                        grantPreVotes();
                    }
                }
                case HEARTBEAT -> step(new Input.HeartbeatDue());
                case QUORUM_SILENT -> step(new Input.QuorumSilent());
                case SILENT -> step(new Input.LeaderSilent());
                case SAVE -> {
                    disk = disk.save();
                    step(new Input.HardStatePersisted(hardState(disk.term(), disk.vote())));
                }
                case FORCE -> {
                    disk = disk.force();
                    step(new Input.LogPersisted(1));
                }
                default -> applyRangedEvent(event);
            }
            if (reductions.silence()) {
                core.step(new Input.LeaderSilent());
            }
            ServerState after =
                    new ServerState(new CanonicalCoreState(core.encode(), identity), disk, count);
            return new ServerTransition(before, after, false, List.copyOf(sent), null);
        }

        /** Grants the pre-vote of one peer after another until the server becomes a candidate. */
        private void grantPreVotes() {
            long term = core.status().currentTerm() + 1;
            for (int peer = 1;
                    core.status().role() == Standing.PRE_CANDIDATE && peer <= count;
                    peer++) {
                if (peer != before.self) {
                    receive(peer, new Message.PreVoteReply(term, true));
                }
            }
        }

        private void receive(int from, Message message) {
            step(new Input.Receive(new ServerId(from), message));
        }

        private void applyRangedEvent(int event) {
            if (event >= MESSAGE) {
                ModelMessage envelope = messages.value(event - MESSAGE);
                receive(envelope.from(), envelope.message());
            } else if (event >= HEARSAY) {
                int other = before.self == 1 ? 2 : 1;
                receive(other, new Message.RequestVoteReply(event - HEARSAY, false));
            } else if (event >= LOST) {
                step(new Input.Lost(new ServerId(event - LOST)));
            } else {
                int number = event - PROPOSE + 1;
                step(new Input.Propose(number, Sizes.of(number)));
            }
        }

        private void step(Input input) {
            List<Output> applied = new ArrayList<>();
            for (Output output : core.step(input)) {
                execute(output, applied);
            }
            for (Output commit : applied) {
                core.step(new Input.Applied(((Output.Commit) commit).commitIndex()));
            }
        }

        private void send(ModelMessage envelope) {
            if (!(reductions.promises() && envelope.message() instanceof Message.PreVote)) {
                sent.add(envelope);
            }
        }

        private void execute(Output output, List<Output> applied) {
            switch (output) {
                case Output.SaveHardState(HardState saved) -> {
                    ServerId vote = saved.votedFor();
                    int to = vote == null ? 0 : (int) vote.value();
                    disk = disk.withPending(new ModelDisk.Write.Vote(saved.currentTerm(), to));
                }
                case Output.Append append ->
                        disk =
                                disk.withPending(
                                        new ModelDisk.Write.Append(
                                                append.entries().first(),
                                                PackedEntry.all(append.entries())));
                case Output.Send(ServerId to, Message message) ->
                        send(new ModelMessage(before.self, (int) to.value(), message));
                case Output.Commit ignored -> applied.add(output);
                case Output.FetchSnapshot ignored -> {}
                case Output.Restore ignored -> {}
                case Output.ReadReady ignored -> {}
                case Output.Refuse ignored -> {}
                case Output.Reconfigured ignored -> {}
                case Output.ChangeEnded ignored -> {}
                case Output.Changed ignored -> {}
                case Output.TransferEnded ignored -> {}
            }
        }
    }
}

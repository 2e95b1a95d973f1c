package io.jangada.sim.internal.script;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.sim.internal.check.InvariantOracle;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Executes script steps on real Raft cores with fault-free disks. Only messages that a core sent
 * can arrive, and only writes that a core issued can become durable. The simulator's invariant
 * checker sees every step.
 */
final class ScriptedCluster {
    private final TreeMap<ServerId, ScriptedServer> cores = new TreeMap<>();
    private final TreeMap<ServerId, TreeMap<ServerId, MessageChannel>> channels = new TreeMap<>();
    private final List<SentMessage> sentMessages = new ArrayList<>();
    private final InvariantOracle oracle;
    private final StepScript script;
    private final boolean byPosition;
    private int stepCount;
    private long commands;

    /** The outputs of the script step that is being executed. */
    private List<Output> outputs = new ArrayList<>();

    /**
     * Creates the script's servers, which are empty.
     *
     * @param byPosition whether a delivery selects its message by the number of later ones, rather
     *     than by content
     * @param trace receives every step of every core, unless it is null
     */
    ScriptedCluster(StepScript script, boolean byPosition, @Nullable FailureTraceRecorder trace) {
        this.script = script;
        this.byPosition = byPosition;
        List<ServerId> ids =
                IntStream.rangeClosed(1, script.servers()).mapToObj(ServerId::new).toList();
        oracle = new InvariantOracle(ids);
        Members members = Members.of(ids.toArray(ServerId[]::new));
        for (ServerId id : ids) {
            cores.put(id, new ScriptedServer(id, members, script.settings(), oracle, trace));
        }
    }

    private MessageChannel channel(ServerId from, ServerId to) {
        return channels.computeIfAbsent(from, ignored -> new TreeMap<>())
                .computeIfAbsent(to, ignored -> new MessageChannel());
    }

    private ScriptedServer core(ServerId id) {
        ScriptedServer core = cores.get(id);
        if (core == null) {
            throw new IllegalArgumentException("no server " + id);
        }
        return core;
    }

    /** Executes every step that is possible, up to the first violation. */
    ScriptRun run() {
        List<ExecutedStep> executed = new ArrayList<>();
        for (ScriptStep step : script.steps()) {
            if (oracle.violation() != null) {
                break;
            }
            ExecutedStep made = execute(step);
            if (made != null) {
                executed.add(made);
            }
        }
        List<String> states = cores.values().stream().map(ScriptedServer::describe).toList();
        return new ScriptRun(
                script, executed, List.copyOf(sentMessages), oracle.violation(), states);
    }

    /** Executes a step and returns its result, or null if the step is not possible now. */
    private @Nullable ExecutedStep execute(ScriptStep wanted) {
        ScriptedServer core = core(wanted.at());
        SentMessage envelope = null;
        ScriptStep step = limitToPossible(wanted, core);
        if (wanted instanceof ScriptStep.Deliver(var from, var at, var message, var newer)) {
            MessageChannel channel = channel(from, at);
            envelope =
                    byPosition && newer >= 0
                            ? channel.takeByPosition(message, newer)
                            : channel.takeMatching(message);
            step =
                    envelope == null
                            ? null
                            : new ScriptStep.Deliver(
                                    from, at, envelope.message, channel.countNewer(envelope));
        }
        if (step == null) {
            return null;
        }
        outputs = new ArrayList<>();
        String stopped = null;
        try {
            execute(step, core, envelope == null ? List.of() : envelope.payloads);
        } catch (RuntimeException broken) {
            stopped = String.valueOf(broken.getMessage());
            oracle.report("I23", step.at() + " stopped on an exception: " + stopped);
        }
        String sent = envelope == null ? "" : Integer.toString(envelope.sentAt + 1);
        if (envelope != null) {
            envelope.deliveredAt = stepCount;
        }
        stepCount++;
        Standing role = core.status().role();
        String number = Integer.toString(stepCount);
        return new ExecutedStep(number, step, sent, envelope, outputs, role, stopped);
    }

    /** Limits a disk step to the writes that are pending; returns null if nothing is left of it. */
    private @Nullable ScriptStep limitToPossible(ScriptStep step, ScriptedServer core) {
        return switch (step) {
            case ScriptStep.Crash ignored -> null;
            case ScriptStep.Save(var at, var count) -> {
                int most = Math.min(count, core.pendingHardStates());
                yield most == 0 ? null : new ScriptStep.Save(at, most);
            }
            case ScriptStep.Force(var at, var count) -> {
                int most = Math.min(count, core.pendingAppends());
                yield most == 0 ? null : new ScriptStep.Force(at, most);
            }
            case ScriptStep.Reboot(var at, var saves, var entries, var suspect) ->
                    new ScriptStep.Reboot(
                            at,
                            Math.min(saves, core.pendingHardStates()),
                            Math.min(entries, core.pendingEntries()),
                            suspect);
            default -> step;
        };
    }

    private void execute(ScriptStep step, ScriptedServer core, List<Payload> payloads) {
        switch (step) {
            case ScriptStep.Elapse ignored -> timeOut(core);
            case ScriptStep.Campaign ignored -> {
                timeOut(core);
                grantPreVotes(core);
            }
            case ScriptStep.Silence ignored -> step(core, new Input.LeaderSilent());
            case ScriptStep.Heartbeat ignored -> step(core, new Input.HeartbeatDue());
            case ScriptStep.QuorumSilent ignored -> step(core, new Input.QuorumSilent());
            case ScriptStep.Lost(var unusedAt, var peer) -> step(core, new Input.Lost(peer));
            case ScriptStep.Propose(var unusedAt, var sizes) ->
                    step(core, new Input.Propose(1, sizes), uniquePayloads(sizes.count()));
            case ScriptStep.Read(var unusedAt, var ticket) -> step(core, new Input.Read(ticket));
            case ScriptStep.Transfer(var unusedAt, var to) -> step(core, new Input.Transfer(1, to));
            case ScriptStep.Hear(var at, var term) -> {
                ServerId other = new ServerId(at.value() == 1 ? 2 : 1);
                Message refused = new Message.RequestVoteReply(term, false);
                step(core, new Input.Receive(other, refused));
            }
            case ScriptStep.Deliver(var from, var unusedAt, var message, var newer) ->
                    step(core, new Input.Receive(from, message), payloads);
            case ScriptStep.Save(var unusedAt, var count) ->
                    collect(core, core.save(count), List.of());
            case ScriptStep.Force(var unusedAt, var count) ->
                    collect(core, core.force(count), List.of());
            case ScriptStep.Reboot(var unusedAt, var saves, var entries, var suspect) ->
                    core.reboot(saves, entries, suspect);
            case ScriptStep.Crash ignored -> {}
        }
    }

    private void timeOut(ScriptedServer core) {
        step(core, new Input.LeaderSilent());
        step(core, new Input.ElectionElapsed());
    }

    private void grantPreVotes(ScriptedServer core) {
        Message grant = new Message.PreVoteReply(core.status().currentTerm() + 1, true);
        for (ServerId peer : cores.keySet()) {
            if (!peer.equals(core.status().self())
                    && core.status().role() == Standing.PRE_CANDIDATE) {
                step(core, new Input.Receive(peer, grant));
            }
        }
    }

    /** Returns payloads that no other command has. */
    private List<Payload> uniquePayloads(int count) {
        List<Payload> payloads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            payloads.add(new Payload(Payload.Kind.COMMAND, Bytes.utf8(Long.toString(++commands))));
        }
        return payloads;
    }

    private void step(ScriptedServer core, Input input) {
        step(core, input, List.of());
    }

    private void step(ScriptedServer core, Input input, List<Payload> payloads) {
        collect(core, core.step(input, payloads), payloads);
    }

    private void collect(ScriptedServer core, List<Output> issued, List<Payload> payloads) {
        List<Output> all = new ArrayList<>(issued);
        if (script.instantDisk()) {
            all.addAll(core.persistAll());
        }
        for (Output output : all) {
            outputs.add(output);
            if (output instanceof Output.Send(var to, var message)) {
                List<Payload> bytes =
                        switch (message) {
                            case Message.AppendEntries append -> core.payloads(append.entries());
                            case Message.Forward ignored -> payloads;
                            default -> List.of();
                        };
                SentMessage envelope =
                        new SentMessage(core.status().self(), to, message, bytes, stepCount);
                sentMessages.add(envelope);
                channel(envelope.from, to).send(envelope);
            }
        }
    }
}

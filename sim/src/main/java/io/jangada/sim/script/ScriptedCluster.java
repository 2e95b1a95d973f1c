package io.jangada.sim.script;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Input;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Output;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;
import io.jangada.sim.check.InvariantOracle;
import io.jangada.sim.check.Violation;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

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
    private final boolean instantDisk;
    private final boolean byPosition;
    private int stepCount;
    private long commands;

    /**
     * Creates a cluster of {@code count} empty servers.
     *
     * @param instantDisk whether every write is durable as soon as it is issued
     * @param byPosition whether a delivery selects its message by the number of later ones, rather
     *     than by content
     * @param trace receives every step of every core, unless it is null
     */
    ScriptedCluster(
            int count,
            Settings settings,
            boolean instantDisk,
            boolean byPosition,
            @Nullable FailureTraceRecorder trace) {
        this.instantDisk = instantDisk;
        this.byPosition = byPosition;
        List<ServerId> ids = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            ids.add(new ServerId(id));
        }
        oracle = new InvariantOracle(ids);
        Members members = Members.of(ids.toArray(ServerId[]::new));
        for (ServerId id : ids) {
            cores.put(id, new ScriptedServer(id, members, settings, oracle, trace));
            channels.put(id, new TreeMap<>());
            ids.forEach(to -> channel(id, to));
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

    @Nullable Violation violation() {
        return oracle.violation();
    }

    /** Returns all messages ever sent, in order. */
    List<SentMessage> sentMessages() {
        return Collections.unmodifiableList(sentMessages);
    }

    /** Formats each server as the {@code show} command of a scenario does. */
    List<String> describeServers() {
        return cores.values().stream().map(ScriptedServer::describe).toList();
    }

    /** Executes a step and returns its result, or null if the step is not possible now. */
    @Nullable ExecutedStep execute(ScriptStep wanted) {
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
        List<Output> outputs = new ArrayList<>();
        String stopped = null;
        try {
            execute(step, core, envelope == null ? List.of() : envelope.payloads, outputs);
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

    private void execute(
            ScriptStep step, ScriptedServer core, List<Payload> payloads, List<Output> outputs) {
        switch (step) {
            case ScriptStep.Elapse ignored -> timeOut(core, outputs);
            case ScriptStep.Campaign ignored -> {
                timeOut(core, outputs);
                grantPreVotes(core, outputs);
            }
            case ScriptStep.Silence ignored -> step(core, new Input.LeaderSilent(), outputs);
            case ScriptStep.Heartbeat ignored -> step(core, new Input.HeartbeatDue(), outputs);
            case ScriptStep.QuorumSilent ignored -> step(core, new Input.QuorumSilent(), outputs);
            case ScriptStep.Lost(var unusedAt, var peer) ->
                    step(core, new Input.Lost(peer), outputs);
            case ScriptStep.Propose(var unusedAt, var sizes) ->
                    step(core, new Input.Propose(1, sizes), uniquePayloads(sizes.count()), outputs);
            case ScriptStep.Read(var unusedAt, var ticket) ->
                    step(core, new Input.Read(ticket), outputs);
            case ScriptStep.Transfer(var unusedAt, var to) ->
                    step(core, new Input.Transfer(1, to), outputs);
            case ScriptStep.Hear(var at, var term) -> {
                ServerId other = new ServerId(at.value() == 1 ? 2 : 1);
                Message refused = new Message.RequestVoteReply(term, false);
                step(core, new Input.Receive(other, refused), outputs);
            }
            case ScriptStep.Deliver(var from, var unusedAt, var message, var newer) ->
                    step(core, new Input.Receive(from, message), payloads, outputs);
            case ScriptStep.Save(var unusedAt, var count) ->
                    collect(core, core.save(count), List.of(), outputs);
            case ScriptStep.Force(var unusedAt, var count) ->
                    collect(core, core.force(count), List.of(), outputs);
            case ScriptStep.Reboot(var unusedAt, var saves, var entries, var suspect) ->
                    core.reboot(saves, entries, suspect);
            case ScriptStep.Crash ignored -> {}
        }
    }

    private void timeOut(ScriptedServer core, List<Output> outputs) {
        step(core, new Input.LeaderSilent(), outputs);
        step(core, new Input.ElectionElapsed(), outputs);
    }

    private void grantPreVotes(ScriptedServer core, List<Output> outputs) {
        Message grant = new Message.PreVoteReply(core.status().currentTerm() + 1, true);
        for (ServerId peer : cores.keySet()) {
            if (!peer.equals(core.status().self())
                    && core.status().role() == Standing.PRE_CANDIDATE) {
                step(core, new Input.Receive(peer, grant), outputs);
            }
        }
    }

    /** Returns payloads that no other command has. */
    private List<Payload> uniquePayloads(int count) {
        List<Payload> payloads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] name = Long.toString(++commands).getBytes(StandardCharsets.UTF_8);
            payloads.add(new Payload(Payload.Kind.COMMAND, Bytes.owned(name)));
        }
        return payloads;
    }

    private void step(ScriptedServer core, Input input, List<Output> outputs) {
        step(core, input, List.of(), outputs);
    }

    private void step(
            ScriptedServer core, Input input, List<Payload> payloads, List<Output> outputs) {
        collect(core, core.step(input, payloads), payloads, outputs);
    }

    private void collect(
            ScriptedServer core,
            List<Output> issued,
            List<Payload> payloads,
            List<Output> outputs) {
        List<Output> all = new ArrayList<>(issued);
        if (instantDisk) {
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

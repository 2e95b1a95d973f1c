package io.jangada.node;

import io.jangada.node.internal.budget.HostBudget;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.thread.NodeAccess;
import io.jangada.node.internal.thread.PartScheduler;
import io.jangada.node.storage.Opening;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;

/** Opens the factories that take internal types, and what else is no API, to {@link NodeAccess}. */
final class InternalFactories extends NodeAccess {
    @Override
    public <R> Node<R> start(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            PartScheduler scheduler,
            Stop stop,
            Function<ServerId, String> names,
            VersionSupport versions) {
        return Node.startOn(config, storage, machine, transport, scheduler, stop, names, versions);
    }

    @Override
    public <R> void submit(Node<R> node, List<PendingProposal<R>> batch) {
        node.submit(batch);
    }

    @Override
    public void proposeTestEntry(Node<?> node) {
        node.proposeTestEntry();
    }

    @Override
    public Status publishedStatus(Node<?> node) {
        return node.publishedStatus();
    }

    @Override
    public CodecSupport codecSupportOf(StateMachine<?> machine) {
        return CommandValidator.supportOf(
                machine instanceof TypedStateMachine<?, ?> typed ? typed.commandCodec() : null,
                machine.resultCodec() != null);
    }

    @Override
    public PeerCodecs codecsOf(Node<?> node) {
        return node.codecs();
    }

    @Override
    public boolean isStalledWithCluster(Node<?> node) {
        return node.isStalledWithCluster();
    }

    @Override
    public <R> Member<R> assemble(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            Clock clock,
            Chance chance,
            Stop stop,
            Member.Wakes wakes,
            Member.Instruments instruments,
            VersionSupport versions,
            @Nullable HostBudget budget) {
        return Member.assemble(
                config,
                storage,
                machine,
                transport,
                clock,
                chance,
                stop,
                wakes,
                instruments,
                versions,
                budget);
    }

    @Override
    public <R> Member<R> newBareMember(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            Clock clock,
            Chance chance,
            Stop stop,
            Member.Wakes wakes,
            Member.Instruments instruments,
            VersionSupport versions,
            boolean shortcuts,
            @Nullable HostBudget budget) {
        return new Member<>(
                config,
                storage,
                machine,
                transport,
                clock,
                chance,
                stop,
                wakes,
                instruments,
                versions,
                shortcuts,
                budget);
    }
}

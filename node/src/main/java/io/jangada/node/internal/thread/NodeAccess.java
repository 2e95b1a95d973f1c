package io.jangada.node.internal.thread;

import io.jangada.node.Chance;
import io.jangada.node.Clock;
import io.jangada.node.Config;
import io.jangada.node.Member;
import io.jangada.node.Node;
import io.jangada.node.StateMachine;
import io.jangada.node.Stop;
import io.jangada.node.Transport;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.budget.HostBudget;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.storage.Opening;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Lets a host pass its scheduler to a {@link Node}, and its budget to a {@link Member}. Their
 * public factories cannot take these internal types, so {@code Node} installs the implementation
 * when it is initialized, as the classes behind the JDK's {@code SharedSecrets} do.
 */
public abstract class NodeAccess {
    private static volatile @Nullable NodeAccess installed;

    protected NodeAccess() {}

    /** Only {@code Node} calls this. */
    public static void install(NodeAccess access) {
        installed = access;
    }

    public static NodeAccess get() {
        try {
            MethodHandles.lookup().ensureInitialized(Node.class);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return Objects.requireNonNull(installed);
    }

    /** Like {@link Node#start}, for a member that runs on {@code scheduler}. */
    public abstract <R> Node<R> start(
            Config config,
            Opening.Recovered storage,
            StateMachine<R> machine,
            Transport transport,
            PartScheduler scheduler,
            Stop stop,
            Function<ServerId, String> names,
            VersionSupport versions);

    /**
     * Proposes a batch with one hand-off to the Raft thread. Unlike {@link Node#propose}, it does
     * not check commands against the codec of a typed state machine.
     */
    public abstract <R> void submit(Node<R> node, List<PendingProposal<R>> batch);

    /**
     * Proposes a large entry that every member stores and then drops as a duplicate. It may be
     * lost.
     */
    public abstract void proposeTestEntry(Node<?> node);

    /** Like {@link Node#status}, but its applied index may lag, which saves a copy. */
    public abstract Status publishedStatus(Node<?> node);

    /** What a member with this state machine could decode. */
    public abstract CodecSupport codecSupportOf(StateMachine<?> machine);

    /** What the member and its peers can decode. */
    public abstract PeerCodecs codecsOf(Node<?> node);

    /** Whether the member is stalled only because its cluster cannot commit. */
    public abstract boolean isStalledWithCluster(Node<?> node);

    /** Like {@link Member#assemble}, for a member that charges {@code budget}, if there is one. */
    public abstract <R> Member<R> assemble(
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
            @Nullable HostBudget budget);

    /** Like the constructor of {@link Member}, for one that charges {@code budget}. */
    public abstract <R> Member<R> newBareMember(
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
            @Nullable HostBudget budget);
}

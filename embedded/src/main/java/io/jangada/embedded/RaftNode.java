package io.jangada.embedded;

import io.jangada.embedded.internal.CallbackExecutor;
import io.jangada.embedded.internal.DataDirectory;
import io.jangada.node.Config;
import io.jangada.node.Node;
import io.jangada.node.StateMachine;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.storage.Opening;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.transport.GrpcTransport;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One member of a Raft cluster, which replicates commands to a {@link StateMachine} on every
 * member. It owns a data directory, a port and its threads.
 *
 * <pre>{@code
 * RaftNode<String> bank = RaftNode.builder(ledger)
 *         .cluster("bank").directory(directory).self(1)
 *         .member(1, "a:7000").member(2, "b:7000").member(3, "c:7000")
 *         .tls(authority, certificate, key)
 *         .start();
 * RaftOutcome<String> outcome = bank.propose(command).join();
 * long balance = bank.read(() -> ledger.balance("anna")).join();
 * }</pre>
 *
 * <p>Every member accepts every request, and forwards it to the leader where that is needed. This
 * class is thread-safe, and only {@link #close} blocks. Futures complete on the {@linkplain
 * RaftNodeBuilder#executor executor}, so their callbacks may block. Cancelling a future does not
 * cancel its request.
 *
 * <p>A proposal completes with a {@link RaftOutcome}, never with an exception. Every other request
 * fails with a {@link RaftException}, at the latest after the {@linkplain
 * RaftNodeBuilder#requestTimeout request timeout} unless it names another limit. An invalid
 * argument causes an {@link IllegalArgumentException} at once.
 *
 * @param <R> the result type of the state machine
 */
public final class RaftNode<R> implements AutoCloseable {
    private final ServerId self;
    private final String cluster;
    private final DataDirectory directory;
    private final BootGuard bootGuard;
    private final CallbackExecutor callbacks;
    private final MemberEvents events;
    private final RequestGate gate;
    private final Node<R> node;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    RaftNode(
            MemberSettings settings,
            Config config,
            DataDirectory directory,
            Opening.Recovered storage,
            GrpcTransport transport,
            StateMachine<R> machine) {
        this.self = config.self();
        this.cluster = settings.cluster();
        this.directory = directory;
        this.bootGuard = Objects.requireNonNull(transport.bootGuard());
        this.callbacks = new CallbackExecutor("jangada-" + self + "-callback", settings.executor());
        this.events = new MemberEvents(self, callbacks);
        this.gate = new RequestGate(callbacks, this::stopReason);
        this.node =
                Node.start(
                        config,
                        storage,
                        machine,
                        transport,
                        System::nanoTime,
                        events,
                        member -> "",
                        settings.versions());
        settings.listeners().forEach(events::addListener);
    }

    /**
     * Returns a builder for a member.
     *
     * @param machine a state machine in its initial state; the member restores it from its
     *     directory
     */
    public static <R> RaftNodeBuilder<R> builder(StateMachine<R> machine) {
        return new RaftNodeBuilder<>(machine);
    }

    private @Nullable String stopReason() {
        String reason = events.stopReason();
        if (reason == null && bootGuard.isRefused()) {
            return ("the peers refuse the directory of member %d, which is an older or a second"
                            + " copy; call readmitMember on another member")
                    .formatted(self.value());
        }
        return reason;
    }

    /**
     * Replicates a command and applies it on every member. The future completes when this member
     * has applied it, or at the latest after the request timeout.
     *
     * <p>One call applies the command at most once, even across leader changes. Commands that are
     * pending at the same time may be applied in any order.
     */
    public CompletableFuture<RaftOutcome<R>> propose(Bytes command) {
        Arguments.requireNonNull("command", command);
        return gate.submitProposal(() -> node.propose(command).thenApply(RaftOutcome.Applied::of));
    }

    /**
     * Adds a listener. It first receives the current membership and role, and the removal or the
     * failure if there was one, so it misses nothing that still holds.
     *
     * @throws IllegalStateException if this member already has 64 listeners
     */
    public void addListener(RaftListener listener) {
        events.addListener(Arguments.requireNonNull("listener", listener));
    }

    /** Returns this member's id. */
    public long id() {
        return self.value();
    }

    /** Returns the cluster's name. */
    public String cluster() {
        return cluster;
    }

    /** Returns this member's view of itself and of the cluster. */
    public RaftStatus status() {
        return new RaftStatus(node, bootGuard, stopReason());
    }

    /**
     * Returns the underlying node, for what this class does not offer. Its futures complete on the
     * member's own threads, which must never block. Do not close it.
     */
    public Node<R> node() {
        return node;
    }

    /**
     * Stops the member gracefully, and returns once its port and directory are free. A leader first
     * hands over to another voter, which takes at most two election timeouts. Pending requests fail
     * with {@link FailureReason#STOPPED}.
     *
     * <p>A callback or a listener may call this, but the state machine and a read's function must
     * not. It does not wait for callbacks.
     *
     * @throws UncheckedIOException if a file cannot be closed
     */
    @Override
    public void close() {
        if (closing.getAndSet(true)) {
            closed.join();
            return;
        }
        boolean running = events.stopReason() == null;
        events.markStopped("member " + self.value() + " was closed");
        try (directory) {
            if (running) {
                node.stop();
            } else {
                node.close();
            }
        } catch (IOException unclosed) {
            throw new UncheckedIOException(unclosed);
        } finally {
            callbacks.shutdown();
            closed.complete(null);
        }
    }
}

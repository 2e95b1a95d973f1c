package io.jangada.micrometer;

import io.jangada.embedded.RaftNode;
import io.jangada.node.Node;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Publishes the metrics of one member to Micrometer: commit and fsync latencies, lag, queue depths,
 * leadership, the log, snapshots and sessions.
 *
 * <pre>{@code
 * RaftMetrics metrics = new RaftMetrics(node);
 * metrics.bindTo(registry);
 * …
 * metrics.close();
 * }</pre>
 *
 * <p>Every meter's name starts with {@code jangada.}, and its tags {@code raft.cluster} and {@code
 * member} tell the members in one registry apart. The member's threads never call the registry: for
 * each registry, one daemon thread updates the timers and the followers of all members every 100
 * ms. {@link RaftHostMetrics} has the totals of a host's groups.
 *
 * <p>This class is thread-safe.
 */
public final class RaftMetrics implements MeterBinder, AutoCloseable {
    private final Node<?> node;
    private final Tags tags;
    private final List<RegistryBinding> bindings = new ArrayList<>();
    private boolean closed;

    /** Creates the metrics of {@code member}. Nothing is measured before {@link #bindTo}. */
    public RaftMetrics(RaftNode<?> member) {
        this(member, Tags.empty());
    }

    /** Creates the metrics of {@code member}, with further tags on every meter. */
    public RaftMetrics(RaftNode<?> member, Iterable<Tag> tags) {
        this(member.node(), member.cluster(), tags);
    }

    /**
     * Creates the metrics of a plain {@link Node}.
     *
     * @param cluster the value of the tag {@code raft.cluster}
     */
    public RaftMetrics(Node<?> member, String cluster) {
        this(member, cluster, Tags.empty());
    }

    /** Creates the metrics of a plain {@link Node}, with further tags on every meter. */
    public RaftMetrics(Node<?> member, String cluster, Iterable<Tag> tags) {
        this.node = Objects.requireNonNull(member, "member");
        this.tags =
                Tags.of("raft.cluster", Objects.requireNonNull(cluster, "cluster"))
                        .and("member", Long.toString(member.status().self().value()))
                        .and(tags);
    }

    /**
     * Registers the meters. Binding again to a registry that already shows them, directly or
     * through a composite registry, has no effect.
     *
     * @throws IllegalStateException if this binder is closed, or if the registry still has the
     *     meters of another binder with the same tags, which it would show in place of these
     */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (closed) {
            throw new IllegalStateException("the metrics " + tags + " are closed");
        }
        if (bindings.stream().anyMatch(binding -> binding.isFor(registry))) {
            return;
        }
        if (!MemberMeters.areRegistered(registry, tags)) {
            bindings.add(RegistryBinding.start(node, registry, tags));
        } else if (bindings.isEmpty()) {
            throw new IllegalStateException(
                    "the registry already has meters with the tags "
                            + tags
                            + "; close the RaftMetrics that registered them, or add a tag");
        }
    }

    /**
     * Removes the meters from all registries and stops measuring; the member keeps running. Closing
     * the member does not remove them, so that {@code jangada.running} can show a failure.
     */
    @Override
    public synchronized void close() {
        closed = true;
        bindings.forEach(RegistryBinding::close);
        bindings.clear();
    }
}

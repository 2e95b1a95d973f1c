package io.jangada.micrometer;

import io.jangada.embedded.RaftHost;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.util.IdentityHashMap;
import java.util.Objects;

/**
 * Publishes the totals of all groups of a {@link RaftHost} to Micrometer, with the same few meters
 * for any number of groups. Their names start with {@code jangada.host.}, and they have the tag
 * {@code raft.host}. Use {@link RaftMetrics} for the details of one group. This class is
 * thread-safe.
 */
public final class RaftHostMetrics implements MeterBinder, AutoCloseable {
    private final RaftHost<?> host;
    private final Tags tags;
    private final IdentityHashMap<MeterRegistry, HostBinding> bindings = new IdentityHashMap<>();
    private boolean closed;

    /** Creates the metrics of {@code host}. Nothing is measured before {@link #bindTo}. */
    public RaftHostMetrics(RaftHost<?> host) {
        this(host, Tags.empty());
    }

    /** Creates the metrics of {@code host}, with further tags on every meter. */
    public RaftHostMetrics(RaftHost<?> host, Iterable<Tag> tags) {
        this.host = Objects.requireNonNull(host, "host");
        this.tags = Tags.of("raft.host", host.address()).and(tags);
    }

    /** Registers the meters, by the rules of {@link RaftMetrics#bindTo}. */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (closed) {
            throw new IllegalStateException("the metrics " + tags + " are closed");
        }
        if (bindings.containsKey(registry)) {
            return;
        }
        if (!HostBinding.isRegistered(registry, tags)) {
            bindings.put(registry, HostBinding.start(host, registry, tags));
        } else if (bindings.isEmpty()) {
            throw new IllegalStateException(
                    "the registry already has meters with the tags "
                            + tags
                            + "; close the RaftHostMetrics that registered them, or add a tag");
        }
    }

    /**
     * Removes the meters from all registries and stops measuring. Closing the host does neither.
     */
    @Override
    public synchronized void close() {
        closed = true;
        bindings.values().forEach(HostBinding::close);
        bindings.clear();
    }
}

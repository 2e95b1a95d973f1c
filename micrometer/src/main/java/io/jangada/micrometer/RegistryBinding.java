package io.jangada.micrometer;

import io.jangada.node.Node;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** One member's meters in one registry, and the thread that keeps them up to date. */
final class RegistryBinding {
    private static final System.Logger LOG = System.getLogger(RaftMetrics.class.getName());
    private static final long UPDATE_INTERVAL_MILLIS = 100;

    private final Node<?> node;
    private final MeterRegistry registry;
    private final List<Meter> meters;
    private final LatencyTimers latencies;
    private final FollowerMeters followers;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Whether the last update threw. Owned by the update thread. */
    private boolean failing;

    private RegistryBinding(Node<?> node, MeterRegistry registry, Tags tags, List<Meter> meters) {
        this.node = node;
        this.registry = registry;
        this.meters = meters;
        new MemberMeters(node, registry, tags, meters::add).register();
        this.latencies = new LatencyTimers(registry, tags, meters::add);
        this.followers = new FollowerMeters(node, registry, tags);
    }

    /** Registers the meters and starts the thread. After a failure it leaves nothing behind. */
    static RegistryBinding start(Node<?> node, MeterRegistry registry, Tags tags) {
        List<Meter> meters = new ArrayList<>();
        RegistryBinding binding = null;
        try {
            binding = new RegistryBinding(node, registry, tags, meters);
            binding.followers.update();
            node.metrics().addLatencyListener(binding.latencies);
        } catch (RuntimeException failure) {
            if (binding != null) {
                binding.followers.close();
            }
            meters.forEach(registry::remove);
            throw failure;
        }
        Thread.ofPlatform()
                .name("jangada-metrics-" + node.status().self())
                .daemon()
                .start(binding::updateUntilClosed);
        return binding;
    }

    boolean isFor(MeterRegistry other) {
        return registry.equals(other);
    }

    /** Also ends when the member stops, so that a binder that is never closed leaks no thread. */
    private void updateUntilClosed() {
        try {
            boolean running = true;
            while (running && !closed.await(UPDATE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                running = node.metrics().isRunning();
                update();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void update() {
        try {
            latencies.recordQueued();
            followers.update();
            failing = false;
        } catch (RuntimeException failure) {
            if (!failing) {
                LOG.log(Level.WARNING, "updating the member's meters failed; retrying", failure);
            }
            failing = true;
        }
    }

    /** Does not wait for the thread, which a slow registry may hold. */
    void close() {
        node.metrics().removeLatencyListener(latencies);
        closed.countDown();
        followers.close();
        meters.forEach(registry::remove);
    }
}

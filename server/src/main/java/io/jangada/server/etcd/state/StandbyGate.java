package io.jangada.server.etcd.state;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.standby.follow.SourceFollower;
import io.jangada.standby.follow.SourceReadBarrier;
import io.jangada.standby.state.StandbyMachine;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Decides what a member of a standby serves. Thread-safe. */
public final class StandbyGate {
    /** Only the source's leader knows how long a lease has left. */
    private static final Set<String> LEASE_TIMER_CALLS =
            Set.of("etcdserverpb.Lease/LeaseKeepAlive", "etcdserverpb.Lease/LeaseTimeToLive");

    private static final List<String> STORE_CALLS =
            List.of(
                    "etcdserverpb.KV/Range",
                    "etcdserverpb.KV/Txn",
                    "etcdserverpb.Watch/",
                    "etcdserverpb.Lease/LeaseLeases",
                    "etcdserverpb.Maintenance/Snapshot",
                    "v3electionpb.Election/",
                    "jangadapb.Keys/");

    private final StandbyMachine machine;
    private final @Nullable String configuredSource;
    private volatile @Nullable SourceFollower follower;
    private volatile @Nullable SourceReadBarrier barrier;

    /**
     * @param configuredSource null if the member was started without {@code --follow}
     */
    public StandbyGate(StandbyMachine machine, @Nullable String configuredSource) {
        this.machine = machine;
        this.configuredSource = configuredSource;
    }

    /** Called once, before the member accepts clients. */
    public void connect(SourceFollower sourceFollower, SourceReadBarrier readBarrier) {
        follower = sourceFollower;
        barrier = readBarrier;
    }

    public SourceFollower follower() {
        return Objects.requireNonNull(follower);
    }

    public SourceReadBarrier barrier() {
        return Objects.requireNonNull(barrier);
    }

    /** Whether the cluster is a standby, or is about to become one. */
    public boolean isActive() {
        // In this order, so that the first claim cannot fall between the two.
        return (configuredSource != null && machine.isUnused()) || machine.isStandby();
    }

    /** Throws the status of a call that a standby does not serve, whatever its request. */
    public void check(String method) {
        if (!isActive()) {
            return;
        }
        if (LEASE_TIMER_CALLS.contains(method)) {
            throw refuseWrite();
        }
        String missing = missingCopy();
        if (missing != null && STORE_CALLS.stream().anyMatch(method::startsWith)) {
            throw Status.UNAVAILABLE.withDescription("jangada: " + missing).asRuntimeException();
        }
    }

    /** Says why a standby cannot serve reads yet; null for any other cluster. */
    public @Nullable String missingCopy() {
        return isActive() && !machine.state().hasCopy()
                ? "this standby has no copy of " + source() + " yet"
                : null;
    }

    public StatusRuntimeException refuseWrite() {
        return Status.FAILED_PRECONDITION
                .withDescription(
                        "jangada: this cluster is a read-only standby of "
                                + source()
                                + "; send the request there, or promote the standby")
                .asRuntimeException();
    }

    public static StatusRuntimeException refuseRead(String reason) {
        return Status.UNAVAILABLE
                .withDescription(
                        "jangada: this standby cannot confirm a linearizable read with its source: "
                                + reason
                                + "; a serializable read needs no source")
                .asRuntimeException();
    }

    private String source() {
        return Objects.requireNonNullElse(configuredSource, machine.state().source());
    }
}

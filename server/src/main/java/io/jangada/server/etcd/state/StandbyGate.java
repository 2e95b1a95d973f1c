package io.jangada.server.etcd.state;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.call.ClientKind;
import io.jangada.standby.backup.StandbyRecorder;
import io.jangada.standby.follow.SourceFollower;
import io.jangada.standby.follow.SourceReadBarrier;
import io.jangada.standby.state.Fence;
import io.jangada.standby.state.StandbyMachine;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/** Decides what a member of a standby serves. Thread-safe. */
public final class StandbyGate {
    /** Only the source's leader knows how long a lease has left. */
    private static final String TIME_TO_LIVE = "etcdserverpb.Lease/LeaseTimeToLive";

    private static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";

    /** A fenced cluster's data is about to be stale, so it serves no read either. */
    private static final List<String> CLIENT_SERVICES =
            List.of(
                    "etcdserverpb.KV/",
                    "etcdserverpb.Watch/",
                    "etcdserverpb.Lease/",
                    "v3lockpb.Lock/",
                    "v3electionpb.Election/",
                    "jangadapb.Keys/");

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

    /** Whether the cluster takes no writes: it is a standby, about to become one, or fenced. */
    public boolean isActive() {
        // In this order, so that the first claim cannot fall between the two.
        return (configuredSource != null && machine.isUnused()) || machine.isStandby();
    }

    /** Whether another cluster takes over from this one. */
    public boolean isFenced() {
        return machine.isStandby() && fence().isRaised();
    }

    public Fence fence() {
        return machine.state().fence();
    }

    /** Whether only a source can tell that the store is current. */
    public boolean hasSource() {
        return isActive() && !isFenced();
    }

    /** Throws the status of a call that a standby does not serve, whatever its request. */
    public void check(String method, ClientKind client) {
        if (!isActive()) {
            return;
        }
        if (isFenced()
                && client != ClientKind.STANDBY
                && CLIENT_SERVICES.stream().anyMatch(method::startsWith)) {
            throw refuseWrite();
        }
        if (method.equals(KEEP_ALIVE)
                || (method.equals(TIME_TO_LIVE) && client != ClientKind.STANDBY)) {
            throw refuseWrite();
        }
        String missing = isFenced() ? null : missingCopy();
        if (missing != null && STORE_CALLS.stream().anyMatch(method::startsWith)) {
            throw Status.UNAVAILABLE.withDescription("jangada: " + missing).asRuntimeException();
        }
    }

    boolean isEmpty() {
        return StandbyRecorder.isEmpty(machine);
    }

    /**
     * Says why the cluster serves no reads: it is fenced, or a standby without a copy; else null.
     */
    public @Nullable String missingCopy() {
        if (isFenced()) {
            return "this cluster is fenced, because " + fence().successor() + " takes over";
        }
        return isActive() && !machine.state().hasCopy()
                ? "this standby has no copy of " + source() + " yet"
                : null;
    }

    public StatusRuntimeException refuseWrite() {
        if (isFenced()) {
            return Status.UNAVAILABLE
                    .withDescription("jangada: " + missingCopy())
                    .asRuntimeException();
        }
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
        StandbyState state = machine.state();
        return configuredSource != null && state.route().assigned().isEmpty()
                ? configuredSource
                : state.sourceName();
    }
}

package io.jangada.node.internal.membership;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Config;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the versions that peers have advertised, and tells a member that has just started whether
 * the cluster version is about to rise. The driver changes it, and any thread may read it.
 */
public final class VersionTracker {
    /** Beyond this many advertisements, those of servers outside the configuration are dropped. */
    private static final int ADVERTISEMENTS_MAX = 256;

    private static final long STARTUP_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final ServerId self;
    private final NodeState state;
    private final long startupWaitNanos;
    private final SortedMap<ServerId, VersionSupport> advertised = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> settled = new CompletableFuture<>();
    private boolean hadLeader;
    private long firstLeaderNanos;

    public VersionTracker(Config config, NodeState state) {
        this.self = config.self();
        this.state = state;
        this.startupWaitNanos =
                Math.min(config.core().electionTimeoutMin(), STARTUP_WAIT_NANOS_MAX);
        advertised.put(self, state.support());
        update(0, Members.NONE, false);
    }

    public void onAdvertised(ServerId peer, VersionSupport support, Members members) {
        if (advertised.size() >= ADVERTISEMENTS_MAX) {
            advertised.keySet().removeIf(id -> !id.equals(self) && !members.all().contains(id));
        }
        if (!peer.equals(self)) {
            advertised.put(peer, support);
        }
    }

    /** Whether this member or {@code peer} keeps the cluster at its initial version. */
    public boolean isInitialVersionHeld(ServerId peer) {
        return state.clusterVersion() == ClusterVersion.INITIAL
                && allowedByAll(Set.of(peer), Integer.MAX_VALUE) == ClusterVersion.INITIAL;
    }

    /** The latest advertisement of each of {@code members} that has made one. */
    public SortedMap<ServerId, VersionSupport> advertisedBy(Members members) {
        SortedMap<ServerId, VersionSupport> known = new TreeMap<>(advertised);
        known.keySet().retainAll(members.all());
        return Collections.unmodifiableSortedMap(known);
    }

    /**
     * The highest version that this member and all of {@code members} allow.
     *
     * @param unknown the version that counts for a member that has advertised nothing
     */
    int allowedByAll(Set<ServerId> members, int unknown) {
        int allowed = state.support().allowed();
        for (ServerId member : members) {
            VersionSupport support = advertised.get(member);
            allowed = Math.min(allowed, support == null ? unknown : support.allowed());
        }
        return allowed;
    }

    /** The latest advertisement of {@code server}, or null if it has made none. */
    public @Nullable VersionSupport advertisedBy(ServerId server) {
        return advertised.get(server);
    }

    /** All servers that have made an advertisement, in the order of their ids. */
    public Set<ServerId> advertisers() {
        return advertised.keySet();
    }

    /** Called after each turn of the driver. */
    public void update(long now, Members members, boolean hasLeader) {
        if (settled.isDone()) {
            return;
        }
        if (hasLeader && !hadLeader) {
            hadLeader = true;
            firstLeaderNanos = now;
        }
        if (allowedByAll(members.all(), Integer.MAX_VALUE) <= state.clusterVersion()
                || (hadLeader && now - firstLeaderNanos >= startupWaitNanos)) {
            endStartupWait();
        }
    }

    public void endStartupWait() {
        settled.complete(null);
    }

    /**
     * Completes when the cluster version is as high as the members allow. A member may be down, so
     * it also completes one election timeout, but at most two seconds, after the first leader is
     * known.
     */
    public CompletableFuture<Void> settled() {
        return settled;
    }
}

package io.jangada.server.etcd.state;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The storage quota in effect: the lowest that a current member has published. Until a member has
 * published, it also heeds its own. A proposal carries the quota, so members that disagree for a
 * moment still apply it alike. Thread-safe.
 */
public final class ClusterQuota {
    /** Stands for no quota. */
    public static final long NONE = Long.MAX_VALUE;

    private final ServerId self;
    private final long configuredBytes;
    private final MemberAttributes attributes;

    private volatile Supplier<Members> members = () -> Members.NONE;

    /**
     * @param configuredBytes this member's flag; positive
     */
    public ClusterQuota(ServerId self, long configuredBytes, MemberAttributes attributes) {
        this.self = self;
        this.configuredBytes = configuredBytes;
        this.attributes = attributes;
    }

    /** Connects the node, which can only be started after its state machine exists. */
    public void readMembersFrom(Supplier<Members> configuration) {
        members = configuration;
    }

    /** Returns the quota that this member's proposals carry. The {@link ServingState} keeps it. */
    public long effectiveBytes() {
        SortedMap<ServerId, Long> quotas = published();
        quotas.putIfAbsent(self, configuredBytes);
        return Collections.min(quotas.values());
    }

    /** Returns the quotas of the current members that have published one. */
    public SortedMap<ServerId, Long> published() {
        SortedMap<ServerId, Long> quotas = new TreeMap<>();
        for (ServerId member : members.get().all()) {
            PublishAttributes each = attributes.get(member);
            if (each != null && each.quotaBytes() > 0) {
                quotas.put(member, each.quotaBytes());
            }
        }
        return quotas;
    }
}

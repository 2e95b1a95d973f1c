package io.jangada.server.etcd.state;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Map;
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
    private volatile Lowest lowest = new Lowest(Members.NONE, Map.of(), NONE, false);

    /** The lowest published quota, and what it was computed from. Every write asks for it. */
    private record Lowest(
            Members members,
            Map<ServerId, PublishAttributes> attributes,
            long bytes,
            boolean includesSelf) {}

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

    /** Returns the quota that this member's proposals carry, and that it reports. */
    @SuppressWarnings("ReferenceEquality") // A change replaces these immutable objects.
    public long effectiveBytes() {
        Members configuration = members.get();
        Map<ServerId, PublishAttributes> table = attributes.all();
        Lowest known = lowest;
        if (known.members != configuration || known.attributes != table) {
            SortedMap<ServerId, Long> quotas = published(configuration, table);
            long bytes = quotas.values().stream().reduce(NONE, Math::min);
            known = new Lowest(configuration, table, bytes, quotas.containsKey(self));
            lowest = known;
        }
        return known.includesSelf ? known.bytes : Math.min(known.bytes, configuredBytes);
    }

    /** Returns the quotas of the current members that have published one. */
    public SortedMap<ServerId, Long> published() {
        return published(members.get(), attributes.all());
    }

    private static SortedMap<ServerId, Long> published(
            Members configuration, Map<ServerId, PublishAttributes> table) {
        SortedMap<ServerId, Long> quotas = new TreeMap<>();
        for (ServerId member : configuration.all()) {
            PublishAttributes each = table.get(member);
            if (each != null && each.quotaBytes() > 0) {
                quotas.put(member, each.quotaBytes());
            }
        }
        return quotas;
    }
}

package io.jangada.server.etcd.state;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The attributes (name, leader priority, client URLs, quota) that members have published.
 * Membership and peer URLs are in the Raft configuration instead. The apply thread writes and any
 * thread reads: each change replaces an immutable map.
 */
public final class MemberAttributes {
    /** The most members whose attributes are kept. A cluster has fewer. */
    static final int MEMBERS_MAX = 256;

    private volatile Map<ServerId, PublishAttributes> published = Map.of();

    /** Creates the table with the names that are known before any member has published. */
    public MemberAttributes(Map<ServerId, String> names) {
        LinkedHashMap<ServerId, PublishAttributes> initial = new LinkedHashMap<>();
        names.forEach((id, name) -> initial.put(id, new PublishAttributes(id, 0, name, List.of())));
        published = initial;
    }

    /** Returns the member's attributes, or null if there are none. */
    @Nullable PublishAttributes get(ServerId member) {
        return published.get(member);
    }

    /** Returns the member's name, or an empty string if it has not published one. */
    public String name(ServerId member) {
        PublishAttributes attributes = get(member);
        return attributes == null ? "" : attributes.name();
    }

    /** Returns the member's leader priority, or 0 if it has not published one. */
    public int priority(ServerId member) {
        PublishAttributes attributes = get(member);
        return attributes == null ? 0 : attributes.priority();
    }

    /**
     * Stores a member's attributes. A full table evicts the oldest publication, which is the same
     * on all members.
     */
    void publish(PublishAttributes attributes) {
        LinkedHashMap<ServerId, PublishAttributes> next = new LinkedHashMap<>(published);
        PublishAttributes before = next.remove(attributes.member());
        PublishAttributes kept =
                before != null && attributes.name().isEmpty() ? before : attributes;
        next.put(
                attributes.member(),
                new PublishAttributes(
                        attributes.member(),
                        kept.priority(),
                        kept.name(),
                        attributes.clientUrls(),
                        attributes.quotaBytes()));
        if (next.size() > MEMBERS_MAX) {
            next.pollFirstEntry();
        }
        published = next;
    }

    /**
     * Encodes the table for a snapshot: each {@link PublishAttributes} after its length (4 bytes).
     */
    Bytes encode() {
        List<Bytes> texts = published.values().stream().map(PublishAttributes::encode).toList();
        int size = texts.stream().mapToInt(each -> Integer.BYTES + each.size()).sum();
        ByteBuffer buffer = ByteBuffer.allocate(size);
        for (Bytes each : texts) {
            buffer.putInt(each.size());
            each.writeTo(buffer);
        }
        return Bytes.owned(buffer.array());
    }

    /** Adds the attributes that {@link #encode} produced on any member. */
    void restore(Bytes all) {
        ByteBuffer buffer = all.buffer();
        while (buffer.hasRemaining()) {
            int size = buffer.getInt();
            publish(PublishAttributes.decode(Bytes.copyOf(buffer.slice(buffer.position(), size))));
            buffer.position(buffer.position() + size);
        }
    }
}

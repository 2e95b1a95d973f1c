package io.jangada.embedded.internal.stopcheck;

import io.jangada.node.FollowerStatus;
import io.jangada.node.Node;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.transport.internal.codec.ProtoReader;
import io.jangada.transport.internal.codec.ProtoWriter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * How far one member is, and if it leads, its followers. It serves to judge members of older
 * releases, which cannot test themselves.
 *
 * @param problem why the member is not ready; empty if it is, or does not say
 */
public record Progress(
        boolean leads,
        long term,
        long appliedIndex,
        String problem,
        Map<ServerId, Follower> followers) {
    /** Shorter than the requests of older releases, which respond with nothing. */
    static final Bytes REQUEST = Bytes.owned(new byte[] {3});

    /** See {@link FollowerStatus}. {@code appliedIndex} is -1 if the leader does not know it. */
    public record Follower(long matchIndex, long appliedIndex) {}

    /** A product's own way to ask a member for its progress. */
    public interface Source {
        Source NONE = (member, callback) -> callback.accept(null);

        /** Must not block. It calls {@code callback} once, with null if there is no response. */
        void ask(ServerId member, Consumer<@Nullable Progress> callback);
    }

    static Progress of(Node<?> node) {
        Status status = node.status();
        Map<ServerId, Follower> followers = new HashMap<>();
        for (FollowerStatus each : node.followers()) {
            followers.put(
                    each.id(), new Follower(each.matchIndex(), each.appliedIndex().orElse(-1)));
        }
        return new Progress(
                status.role() == Standing.LEADER,
                status.currentTerm(),
                status.lastApplied(),
                "",
                followers);
    }

    Bytes encode() {
        List<Long> triples = new ArrayList<>();
        followers.forEach((id, each) ->
                triples.addAll(List.of(id.value(), each.matchIndex(), each.appliedIndex())));
        return new ProtoWriter()
                .bool(1, true)
                .bool(2, leads)
                .uint64(3, term)
                .uint64(4, appliedIndex)
                .repeatedFixed64(5, triples)
                .toBytes();
    }

    /** Returns null unless {@code bytes} are a member's progress. */
    static @Nullable Progress decode(@Nullable Bytes bytes) {
        if (bytes == null) {
            return null;
        }
        try {
            ProtoReader in = new ProtoReader(bytes);
            List<Long> triples = in.repeatedFixed64(5);
            Map<ServerId, Follower> followers = new HashMap<>();
            for (int i = 0; i + 2 < triples.size(); i += 3) {
                followers.put(
                        new ServerId(triples.get(i)),
                        new Follower(triples.get(i + 1), triples.get(i + 2)));
            }
            return in.bool(1)
                    ? new Progress(in.bool(2), in.uint64(3), in.uint64(4), "", followers)
                    : null;
        } catch (Malformed | IllegalArgumentException | IllegalStateException malformed) {
            return null;
        }
    }
}

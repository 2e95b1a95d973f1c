package io.jangada.server.etcd.standby;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.lease.LeaseRenewalBatcher.PeerRpc;
import io.jangada.server.etcd.state.Replica;
import io.jangada.standby.etcd.CallCounts;
import io.jangada.standby.etcd.EtcdSource;
import io.jangada.transport.internal.connection.PeerRpcHandler;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Finds the calls that clients make to the source directly: those that were open there at any time
 * of one second, less those that the standby's members had open in a time that encloses it.
 */
public record DirectTraffic(Replica replica, PeerRpc peers, EtcdSource source) {
    private static final Bytes REQUEST = Bytes.utf8("ST");
    private static final int KINDS = CallCounts.METHODS.size();
    private static final Duration WINDOW = Duration.ofSeconds(1);

    /** Time for the source to count a call that a member has counted. */
    private static final Duration MARGIN = Duration.ofMillis(100);

    /** Yields words such as "2 Watch, 40 Put", which are empty if nothing is known. */
    CompletableFuture<String> describe() {
        return CompletableFuture.supplyAsync(this::measure, Thread::startVirtualThread)
                .exceptionally(_ -> "");
    }

    private String measure() {
        long[] ownBefore = askMembers();
        Uninterruptibles.sleepUninterruptibly(MARGIN);
        Map<String, long[]> before = askSource();
        Uninterruptibles.sleepUninterruptibly(WINDOW);
        Map<String, long[]> after = askSource();
        long[] ownAfter = askMembers();
        List<String> found = new ArrayList<>();
        for (int kind = 0; kind < KINDS; kind++) {
            long calls = ownBefore[KINDS + kind] - ownAfter[kind];
            for (String member : Sets.intersection(before.keySet(), after.keySet())) {
                calls +=
                        requireNonNull(after.get(member))[kind]
                                - requireNonNull(before.get(member))[KINDS + kind];
            }
            if (calls > 0) {
                found.add(calls + " " + CallCounts.METHODS.get(kind));
            }
        }
        return String.join(", ", found);
    }

    private Map<String, long[]> askSource() {
        return source.readCounts(replica.standby().source(), replica.standby().sourceMembers());
    }

    /** Fails unless every member responds. */
    private long[] askMembers() {
        long[] sum = source.counts().toArray();
        for (var member : replica.memberView().entries()) {
            if (!member.id().equals(replica.self())) {
                CompletableFuture<@Nullable Bytes> response = new CompletableFuture<>();
                peers.call(member.id(), REQUEST, WINDOW, response::complete);
                ByteBuffer counts = requireNonNull(response.join()).buffer();
                Arrays.setAll(sum, index -> sum[index] + counts.getLong());
            }
        }
        return sum;
    }

    /** Returns a handler that responds to the other members, and passes on all other requests. */
    public PeerRpcHandler answerBefore(PeerRpcHandler others) {
        return (ServerId from, Bytes request, Consumer<@Nullable Bytes> callback) -> {
            if (request.equals(REQUEST)) {
                ByteBuffer response = ByteBuffer.allocate(2 * KINDS * Long.BYTES);
                response.asLongBuffer().put(source.counts().toArray());
                callback.accept(Bytes.owned(response.array()));
            } else {
                others.answer(from, request, callback);
            }
        };
    }
}

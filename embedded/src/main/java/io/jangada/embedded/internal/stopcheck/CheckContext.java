package io.jangada.embedded.internal.stopcheck;

import io.jangada.embedded.internal.host.Host;
import io.jangada.node.Node;
import io.jangada.node.Readiness;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The member that a check runs on, with its clock and its calls to peers. Nothing here blocks. */
record CheckContext(
        Node<?> node, Host<?> host, Supplier<Readiness> readiness, Progress.Source olderMembers) {

    ServerId self() {
        return node.status().self();
    }

    long now() {
        return host.environment().clock().now();
    }

    /** Returns so many election timeouts in nanoseconds. */
    long timeouts(double count) {
        return (long) (count * host.electionTimeoutNanos());
    }

    void schedule(long delayNanos, Runnable task) {
        var unused = host.environment().timer().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    void ask(ServerId peer, Bytes request, long timeoutNanos, Consumer<@Nullable Bytes> callback) {
        host.transport().ask(peer, request, Duration.ofNanos(timeoutNanos), callback);
    }

    /** The transport of every release responds to an empty request. */
    void ping(ServerId peer, Consumer<Boolean> callback) {
        ask(peer, Bytes.EMPTY, timeouts(0.5), response -> callback.accept(response != null));
    }

    /** Passes null for a member that does not respond, or whose release lacks the request. */
    void askProgress(ServerId member, Consumer<@Nullable Progress> callback) {
        if (member.equals(self())) {
            callback.accept(Progress.of(node));
        } else {
            ask(
                    member,
                    Progress.REQUEST,
                    timeouts(1),
                    response -> callback.accept(Progress.decode(response)));
        }
    }
}

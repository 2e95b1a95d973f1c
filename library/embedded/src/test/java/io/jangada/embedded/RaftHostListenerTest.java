package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class RaftHostListenerTest extends HostTestBase implements RaftHostListener<Long> {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Override
    public void onReplicaStarted(long group, RaftNode<Long> replica) {
        events.add("started " + replica.cluster());
    }

    @Override
    public void onReplicaStopped(long group) {
        events.add("stopped " + group);
    }

    @Override
    public void onReplicaFailed(long group, String reason, @Nullable Throwable cause) {
        events.add("failed " + group + ": " + (cause == null ? null : cause.getMessage()));
    }

    @Override
    public void onReplicaRemoved(long group) {
        events.add("removed " + group);
    }

    @Override
    public void onLeadershipGained(long group, RaftNode<Long> replica, long term) {
        replica.awaitReady().join();
        events.add("gained " + group);
    }

    @Override
    public void onLeadershipLost(long group) {
        events.add("lost " + group);
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo(event);
        }
    }

    @Test
    void followsAReplicaFromItsCreationToItsDeletion() throws Exception {
        hosts.put(a, builder(a).listener(this).start());
        host(a).createGroup(7, List.of(a)).join();
        expect("started ledger.7", "gained 7");

        host(a).group(7).close();
        expect("lost 7", "stopped 7");
        assertThat(host(a).reopenGroup(7).join()).isSameAs(host(a).group(7));
        expect("started ledger.7", "gained 7");

        stop(a);
        expect("lost 7", "stopped 7");
        hosts.put(a, builder(a).listener(this).start());
        expect("started ledger.7", "gained 7");

        host(a).deleteGroup(7).join();
        expect("lost 7", "stopped 7", "removed 7");
    }

    @Test
    void reportsAFailureInPlaceOfTheStop() throws Exception {
        factory =
                _ ->
                        RaftNode.builder((_, _) -> {
                            throw new IllegalStateException("bad command");
                        });
        hosts.put(a, builder(a).listener(this).start());
        host(a).createGroup(7, List.of(a)).join();
        expect("started ledger.7", "gained 7");

        host(a).group(7).propose(Counter.add(1)).join();
        expect("lost 7", "failed 7: bad command");

        factory =
                _ -> {
                    throw new IOException("no database");
                };
        assertFails(host(a).reopenGroup(7), "no database");
        host(a).deleteGroup(7).join();
        expect("failed 7: no database", "removed 7");
    }

    @Test
    void reportsALeadershipThatPassesToAnotherHost() throws Exception {
        hosts.put(a, builder(a).listener(this).start());
        start(b);
        host(a).createGroup(7, List.of(a)).join();
        expect("started ledger.7", "gained 7");

        host(a).addReplica(7, b).join();
        host(a).drain().join();

        expect("lost 7");
    }
}

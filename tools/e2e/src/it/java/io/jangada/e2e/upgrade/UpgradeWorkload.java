package io.jangada.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeepAlive;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The clients of a cluster that is being upgraded: continuous writes, a watch on them and a lease
 * that is kept alive. On request it also sends the other kinds of command, so that they reach the
 * logs and snapshots of both releases.
 */
final class UpgradeWorkload implements AutoCloseable {
    private static final int WRITERS = 2;
    private static final Duration PAUSE = Duration.ofMillis(30);
    private static final long KEPT_TTL_SECONDS = 60;
    private static final String KEPT_KEY = "kept-alive";

    /** The store keeps a value of this size in key order. */
    private static final String ORDERED_VALUE = "v".repeat(1000);

    private static final String EXPIRING_PREFIX = "expiring/";

    private final EndToEndCluster cluster;
    private final Client client;
    private final WriteLoad load;
    private final KeepAlive keepAlive;
    private final Watcher watcher;
    private final Thread listener;
    private final Deque<KeyValue> watched = new ConcurrentLinkedDeque<>();
    private final List<String> users = new ArrayList<>();
    private volatile @Nullable Exception watchFailure;

    UpgradeWorkload(EndToEndCluster cluster) throws InterruptedException {
        this.cluster = cluster;
        client = cluster.client().withTimeout(Await.TIMEOUT);
        long lease = client.grantLease(KEPT_TTL_SECONDS).id();
        client.put(Operation.Put.of(KEPT_KEY, "v").lease(lease));
        keepAlive = client.keepAlive(lease, _ -> {});
        load = WriteLoad.start(cluster.endpoints(), WRITERS, PAUSE);
        watcher = client.watch(Watch.of(Range.prefix(load.prefix())).from(1));
        listener = Thread.startVirtualThread(this::listen);
    }

    private void listen() {
        try {
            while (true) {
                watcher.next().events().forEach(event -> watched.add(event.kv()));
            }
        } catch (InterruptedException | CallException ended) {
            // After close() this is expected. Before it, awaitWatched reports the cause.
            watchFailure = ended;
        }
    }

    /**
     * Sends transactions, range deletions, lease and user commands and a compaction through one
     * member. Revisions with several keys write them out of key order.
     */
    void sendOtherCommands(int member) {
        Client through = client.pinnedTo(cluster.endpoint(member));
        String name = "round" + users.size();
        long revoked = through.grantLease(3600).id();
        through.txn(
                Operation.Txn.when()
                        .then(
                                Operation.Put.of(name + "/z", "v").lease(revoked),
                                Operation.Put.of(name + "/d2", "v"),
                                Operation.Put.of(name + "/a", "v").lease(revoked),
                                Operation.Put.of(name + "/d1", "v"),
                                Operation.Put.of(name + "/m", ORDERED_VALUE)));
        through.revokeLease(revoked);
        through.delete(Operation.Delete.of(Range.prefix(name + "/d")));

        long expiring = through.grantLease(10).id();
        through.put(Operation.Put.of(EXPIRING_PREFIX + name, "v").lease(expiring));

        through.users().addWithoutPassword(name);
        through.users().addRole(name);
        through.users().grant(name, new Permission(Range.prefix(name), Permission.Type.READ));
        through.users().grantRole(name, name);
        users.add(name);

        // The watcher has passed this revision, so it can still resume on any member.
        load.awaitMore(1);
        through.compact(awaitWatched(), false);
    }

    /**
     * Waits until the watcher has every write acknowledged so far, and returns the last one's
     * revision.
     */
    private long awaitWatched() {
        long revision = Collections.max(load.acknowledged().values());
        Await.until(
                "the watcher has revision " + revision,
                () -> {
                    assertThat(watchFailure).isNull();
                    return !watched.isEmpty() && watched.getLast().modRevision() >= revision;
                });
        return revision;
    }

    /** Asserts that all members have the same history up to the current revision. */
    void assertSameHashes() {
        long revision = client.put("hashed", "v").header().revision();
        List<Long> hashes = new ArrayList<>();
        for (String endpoint : cluster.endpoints()) {
            // A linearizable read waits until the member has applied the revision.
            assertThat(client.pinnedTo(endpoint).get("hashed")).isPresent();
            hashes.add(client.maintenance().hashKv(endpoint, revision).value());
        }
        assertThat(hashes).as("hashkv at revision %d", revision).containsOnly(hashes.getFirst());
    }

    /** Stops the writers, and asserts that no client has lost anything. */
    void stopAndAudit() {
        load.stop();
        WriteAudit.check(load, cluster.endpoints().stream().map(client::pinnedTo).toList());
        awaitWatched();
        assertThat(watched.stream().map(KeyValue::modRevision).toList())
                .isSorted()
                .doesNotHaveDuplicates()
                .containsAll(load.acknowledged().values());

        assertThat(keepAlive.lost()).isNotDone();
        assertThat(client.get(KEPT_KEY)).isPresent();
        Await.until(
                "the first lease that nothing renews has expired",
                () -> client.get(EXPIRING_PREFIX + users.getFirst()).isEmpty());
        for (String endpoint : cluster.endpoints()) {
            Client member = client.pinnedTo(endpoint);
            assertThat(member.users().all().names()).containsExactlyInAnyOrderElementsOf(users);
            assertThat(member.get(Operation.Get.of(Range.prefix("round"))).kvs())
                    .extracting(kv -> kv.key().toStringUtf8())
                    .containsExactlyInAnyOrderElementsOf(
                            users.stream().map(name -> name + "/m").toList());
        }
        assertSameHashes();
    }

    /** Describes what the writers saw. */
    String summary() {
        return "%d writes acknowledged, %d with an unknown outcome, %d refused; longest pause %d ms"
                .formatted(
                        load.acknowledged().size(),
                        load.unknown().size(),
                        load.refused().size(),
                        load.takeLongestGap().toMillis());
    }

    @Override
    public void close() {
        listener.interrupt();
        watcher.close();
        keepAlive.close();
        load.close();
    }
}

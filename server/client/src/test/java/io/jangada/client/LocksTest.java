package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests locks and elections against a real etcd. */
final class LocksTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;
    private EtcdProcess etcd;
    private Client client;

    @BeforeAll
    static void requireEtcd() {
        Tools.require("etcd");
        Tools.require("etcdctl");
    }

    @BeforeEach
    void startEtcd() throws Exception {
        int port = FreePorts.free();
        etcd = EtcdProcess.start(directory, port, FreePorts.free());
        client = Client.builder().endpoints(List.of("127.0.0.1:" + port)).timeout(TIMEOUT).build();
    }

    @AfterEach
    void stop() {
        client.close();
        etcd.close();
    }

    /** A blocking call that runs on a thread of its own. */
    private interface BlockingCall<T> {
        T call() throws InterruptedException;
    }

    private record BackgroundCall<T>(Thread thread, CompletableFuture<T> result) {
        static <T> BackgroundCall<T> of(BlockingCall<T> blockingCall) {
            CompletableFuture<T> result = new CompletableFuture<>();
            Thread thread =
                    Thread.ofVirtual()
                            .start(() -> {
                                try {
                                    result.complete(blockingCall.call());
                                } catch (InterruptedException | RuntimeException failed) {
                                    result.completeExceptionally(failed);
                                }
                            });
            return new BackgroundCall<>(thread, result);
        }
    }

    private void awaitKeys(String prefix, int count) {
        Await.until(() -> client.get(Operation.Get.of(Range.prefix(prefix))).count() == count);
    }

    @Test
    void grantsLockToWaitersInOrder() throws Exception {
        Lock first = client.lock("l", 60);
        assertThat(client.get(first.key().toStringUtf8())).isPresent();
        BackgroundCall<Lock> second = BackgroundCall.of(() -> client.lock("l", 60));
        awaitKeys("l/", 2);
        BackgroundCall<Lock> third = BackgroundCall.of(() -> client.lock("l", 60));
        awaitKeys("l/", 3);
        second.thread().interrupt();
        assertThat(second.result()).failsWithin(TIMEOUT);
        awaitKeys("l/", 2);
        assertThat(third.result()).isNotDone();
        assertThat(first.lost()).isNotDone();
        first.close();
        assertThat(third.result()).succeedsWithin(TIMEOUT);
        assertThat(third.result().join().revision()).isGreaterThan(first.revision());
        third.result().join().close();
        assertThat(client.leases().ids()).isEmpty();
    }

    @Test
    void publishesLeaderAndItsValue() throws Exception {
        assertThat(client.leader("e")).isEmpty();
        Lead one = client.campaign("e", "one", 60);
        assertThat(client.leader("e").map(KeyValue::text)).hasValue("one");
        one.proclaim("1");
        assertThat(client.leader("e").map(KeyValue::text)).hasValue("1");
        BackgroundCall<Lead> two = BackgroundCall.of(() -> client.campaign("e", "two", 60));
        awaitKeys("e/", 2);
        one.close();
        assertThat(two.result()).succeedsWithin(TIMEOUT);
        assertThat(client.leader("e").map(KeyValue::text)).hasValue("two");
        two.result().join().close();
    }

    @Test
    void observerSeesEachLeader() throws Exception {
        Lead one = client.campaign("e", "one", 60);
        try (Observer observer = client.observe("e")) {
            assertThat(observer.next().text()).isEqualTo("one");
            one.proclaim("1");
            assertThat(observer.next().text()).isEqualTo("1");
            one.close();
            BackgroundCall<KeyValue> next = BackgroundCall.of(observer::next);
            Lead two = client.campaign("e", "two", 60);
            assertThat(next.result()).succeedsWithin(TIMEOUT);
            assertThat(next.result().join().text()).isEqualTo("two");
            two.close();
        }
    }

    /** The lease is revoked from outside the lock. */
    @Test
    void reportsLostLock() throws Exception {
        try (Lock lock = client.lock("l", 3)) {
            client.revokeLease(client.leases().ids().getFirst());
            assertThat(lock.lost()).succeedsWithin(TIMEOUT);
        }
    }
}

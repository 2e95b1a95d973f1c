package io.jangada.e2e.clients;

import static io.jangada.e2e.clients.ClientsIT.CLUSTER;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.KeyValue;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A watcher receives each change once and in order while the members are killed in turn. */
abstract class WatcherCases {

    @Test
    void watcherMissesNothingAcrossMemberKills() throws InterruptedException {
        long start = CLUSTER.client().put("watched-from", "here").header().revision();
        List<KeyValue> received = new CopyOnWriteArrayList<>();
        try (WriteLoad load = WriteLoad.start(CLUSTER.endpoints(), 2, Duration.ofMillis(10));
                Watcher watcher =
                        CLUSTER.client().watch(Watch.of(Range.prefix(load.prefix())).from(start))) {
            Thread listener = Thread.startVirtualThread(() -> listen(watcher, received));
            for (int i = 0; i < CLUSTER.endpoints().size(); i++) {
                CLUSTER.kill(i);
                load.awaitMore(30);
                CLUSTER.start(i);
                CLUSTER.awaitServing(i);
            }
            load.stop();
            // The watcher may also receive writes whose outcome is unknown to their writers.
            long last = Collections.max(load.acknowledged().values());
            Await.until(
                    "all acknowledged writes have arrived",
                    () -> !received.isEmpty() && received.getLast().modRevision() >= last);
            listener.interrupt();
            listener.join();
            assertThat(received)
                    .extracting(KeyValue::modRevision)
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .containsAll(load.acknowledged().values());
            assertThat(received)
                    .allSatisfy(kv ->
                            assertThat(kv.text())
                                    .isEqualTo(WriteLoad.value(kv.key().toStringUtf8())));
        }
    }

    private static void listen(Watcher watcher, List<KeyValue> received) {
        try {
            while (true) {
                watcher.next().events().forEach(event -> received.add(event.kv()));
            }
        } catch (InterruptedException ended) {
            // The test interrupts this thread when all events have arrived.
        }
    }
}

package io.jangada.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.RandomValues;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills a member while it moves its store to disk, under load. In CI, ConversionTest crashes a
 * conversion after each step.
 */
@Tag("slow")
final class KilledConversionIT {
    /** About 25 MiB, which a member needs some tenths of a second to convert. */
    private static final int VALUES = 400;

    private static final int HOLDER = 2;
    private static final int VICTIM = 0;

    private final EndToEndCluster cluster = EndToEndCluster.withShortTimeouts();

    @Test
    void memberStartsFromItsLogAndConvertsAgain() throws Exception {
        List<String> held = new ArrayList<>(JangadaCommand.server());
        held.add("--max-cluster-version=1");
        try {
            cluster.startAll(held);
            Client client = cluster.client().withTimeout(Await.TIMEOUT);
            RandomValues.write(client, VALUES);
            try (WriteLoad load = WriteLoad.start(cluster.endpoints(), 2, Duration.ofMillis(20))) {
                for (int member : new int[] {VICTIM, 1}) {
                    restart(member);
                    cluster.awaitServing(member);
                }
                // The victim has deleted the engine that it created in case its log was empty.
                assertThat(engines()).isEmpty();
                restart(HOLDER);

                killOnceItCopies();
                assertThat(cluster.member(VICTIM).log()).doesNotContain("moved the store");
                cluster.start(VICTIM);
                for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
                    cluster.member(member).awaitLine("moved the store");
                }
                load.awaitMore(50);
                load.stop();

                cluster.kill(VICTIM);
                cluster.start(VICTIM);
                cluster.awaitServing(VICTIM);
                WriteAudit.check(cluster, load, 0, 1, 2);
                RandomValues.check(cluster.client(VICTIM).withTimeout(Await.TIMEOUT), VALUES);
                assertThat(engines()).hasSize(1);
            }
        } catch (AssertionError | RuntimeException failed) {
            cluster.showLogs();
            throw failed;
        } finally {
            cluster.shutDown();
        }
    }

    private List<File> engines() {
        File store = cluster.data(VICTIM).resolve("store").toFile();
        File[] engines = store.listFiles((_, name) -> name.startsWith("engine-"));
        return engines == null ? List.of() : List.of(engines);
    }

    private void restart(int member) {
        cluster.kill(member);
        cluster.start(member);
    }

    /** Polls faster than {@link Await}, which could miss the conversion. */
    private void killOnceItCopies() {
        long deadline = System.nanoTime() + Await.TIMEOUT.toNanos();
        while (engines().stream().noneMatch(engine -> new File(engine, "CURRENT").exists())) {
            assertThat(System.nanoTime()).as("the time until the conversion").isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
        cluster.kill(VICTIM);
    }
}

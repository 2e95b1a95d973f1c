package io.jangada.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.PreviousRelease;
import io.jangada.e2e.support.RandomValues;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.File;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Upgrades the real releases that cannot be peers of this one. Each costs a build. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("slow")
final class OlderReleaseIT {
    /** About 25 MiB, which a member needs some tenths of a second to load into an engine. */
    private static final int VALUES = 400;

    private final EndToEndCluster cluster = EndToEndCluster.withShortTimeouts();

    @ParameterizedTest
    @EnumSource(names = {"V0_4_0", "V0_5_0", "V0_6_0", "V0_7_0"})
    void refusesToMixAndUpgradesOnceAllMembersHaveStopped(PreviousRelease older) throws Exception {
        try {
            cluster.startAll(older.command("server"));
            RandomValues.write(cluster.client().withTimeout(Await.TIMEOUT), VALUES);

            cluster.kill(0);
            startNew(0);
            killOnceTheStoreIsInPlace(0);
            startNew(0);
            cluster.member(0).awaitLine("is older than 0.8.0; upgrade all members to 0.8.0 first");

            for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
                cluster.kill(member);
            }
            for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
                startNew(member);
            }
            for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
                cluster.awaitServing(member);
                RandomValues.check(cluster.client(member).withTimeout(Await.TIMEOUT), VALUES);
                assertThat(cluster.data(member).toFile().list()).containsExactly("member");
            }
        } catch (AssertionError | RuntimeException failed) {
            cluster.showLogs();
            throw failed;
        } finally {
            cluster.shutDown();
        }
    }

    private void startNew(int member) {
        cluster.start(
                member, cluster.command(member, cluster.data(member), JangadaCommand.server()));
    }

    /** Polls faster than {@link Await}, so that the kill falls into the first start. */
    private void killOnceTheStoreIsInPlace(int member) {
        File store = cluster.data(member).resolve("member/store").toFile();
        long deadline = System.nanoTime() + Await.TIMEOUT.toNanos();
        while (!store.exists()) {
            assertThat(System.nanoTime()).as("the time until the migration").isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
        cluster.kill(member);
    }
}

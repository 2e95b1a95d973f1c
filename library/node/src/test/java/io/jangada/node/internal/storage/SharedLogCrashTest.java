package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.internal.sharedlog.SharedLog;
import io.jangada.node.internal.storage.MemoryDisk.SectorState;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalRecoveryChecker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Real WALs on a shared log keep what they have acknowledged, through crashes and damage. */
class SharedLogCrashTest {
    private final SharedLogHost host = new SharedLogHost();
    private final Random random = new Random(1);
    private int crashes;

    @Test
    void survivesPowerFailureAtEveryOperation() throws IOException {
        WalHarness first = host.open().addWal();
        WalHarness second = host.addWal();
        host.run();
        crashAtEveryOperation(host);

        for (int term = 1; term <= 3; term++) {
            first.vote(term, 10).append(4L * term - 3, term, 4, 900);
            second.append(term, term, 2, 700).vote(term, 11);
            host.run();
        }
        first.compact(12);
        second.append(5, 3, 1, 10);
        host.run();
        second.wal.close();
        second = WalHarness.reopen(host.attach(1), false, second.model);
        host.wals.set(1, second);
        second.vote(4, 10).append(6, 4, 1, 10);
        host.run();
        host.log().close();

        assertThat(crashes).isGreaterThan(300);
        assertThat(second.model.persisted).isEqualTo(second.model.states.size() - 1);
        assertIntact(host.afterPowerFailure());
    }

    @Test
    void survivesPowerFailureDuringCreation() throws IOException {
        crashAtEveryOperation(host);
        host.open();
        assertThat(crashes).isPositive();
    }

    @Test
    void survivesPowerFailureDuringReplayAndResizing() throws IOException {
        writeWithoutCheckpoint();
        for (int capacity : new int[] {32 << 10, 128 << 10}) {
            SharedLogHost restarted = host.afterPowerFailure();
            restarted.capacityBytes = capacity;
            crashAtEveryOperation(restarted);
            restarted.open();
            assertThat(restarted.logDisk.size("redo")).isEqualTo(2L * capacity);
        }
    }

    @Test
    void survivesPowerFailureWhileSpillingAndReplayingTheSpill() throws IOException {
        writeWithoutCheckpoint();
        crashAtEveryOperation(host);
        Predicate<String> crashing = host.files(0).failing;
        host.files(0).failing = label -> label.startsWith("write vote");
        host.wals.getFirst().wal.disk().close();
        assertThat(host.logDisk.list()).contains("spill-0000000000000000");

        host.files(0).failing = crashing;
        WalHarness.recover(host.attach(0), false);
        assertThat(host.logDisk.list()).containsExactly("checkpoint", "redo");
    }

    @Test
    void losesNothingToDamageInAnySector() throws IOException {
        writeWithoutCheckpoint();
        int warned = 0;
        for (String file : host.logDisk.list()) {
            for (int at = 0; at < host.logDisk.size(file); at += MemoryDisk.SECTOR) {
                for (int fault = 0; fault < 3; fault++) {
                    SharedLogHost damaged = host.afterPowerFailure();
                    byte[] bytes = damaged.logDisk.bytes(file);
                    switch (fault) {
                        case 0 -> bytes[at + random.nextInt(MemoryDisk.SECTOR)] ^= 4;
                        case 1 -> Arrays.fill(bytes, at, at + MemoryDisk.SECTOR, (byte) 0);
                        default -> damaged.logDisk.makeUnreadable(file, at, MemoryDisk.SECTOR);
                    }
                    warned += damaged.open().log().warnings().size();
                    assertIntact(damaged);
                }
            }
        }
        assertThat(warned).isPositive();
    }

    @Test
    void losesNothingWithoutTheSecondCopy() throws IOException {
        writeWithoutCheckpoint();
        SharedLogHost damaged = host.afterPowerFailure();
        damaged.logDisk.truncateOnDisk("redo", host.capacityBytes);
        assertIntact(damaged.open());
        assertThat(damaged.logDisk.size("redo")).isEqualTo(2L * host.capacityBytes);
    }

    @Test
    void refusesALogWithoutItsFiles() throws IOException {
        writeWithoutCheckpoint();
        assertRefused("redo is missing", disk -> disk.remove("redo"));
        assertRefused("checkpoint is missing", disk -> disk.remove("checkpoint"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesACopyFromBeforeAStartOrACheckpoint(boolean start) throws IOException {
        writeWithoutCheckpoint();
        SharedLogHost stale = host.afterPowerFailure();
        if (start) {
            stale.witnessDisk = host.afterPowerFailure().open().witnessDisk;
        } else {
            host.runAfterSeconds(2);
            stale.witnessDisk = host.afterPowerFailure().witnessDisk;
        }

        assertThatThrownBy(stale::open).hasMessageContaining("is an older copy");
        assertThat(stale.replicas.values()).allMatch(files -> files.labels.isEmpty());
    }

    @Test
    void replacesALostWitness() throws IOException {
        writeWithoutCheckpoint();
        SharedLogHost damaged = host.afterPowerFailure();
        damaged.witnessDisk.remove("log-witness");

        assertThat(damaged.open().log().warnings())
                .singleElement()
                .asString()
                .contains("log-witness");
        assertThat(damaged.afterPowerFailure().open().log().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void survivesAFailedCheckpointFsyncAndPowerFailureInTheNextStart(int failingFsync)
            throws IOException {
        writeWithoutCheckpoint();
        AtomicInteger fsyncs = new AtomicInteger();
        host.logDisk.failing =
                label ->
                        label.equals("force checkpoint")
                                && fsyncs.incrementAndGet() == failingFsync;
        host.runAfterSeconds(2);
        int onlyCached = (int) host.logDisk.accesses.getLast().from();

        SharedLogHost restarted = host.afterPowerFailure(_ -> SectorState.NEW);
        MemoryDisk disk = restarted.logDisk;
        disk.failing = _ -> disk.labels.contains("write checkpoint");
        assertThatThrownBy(restarted::open).hasMessageContaining("force checkpoint");
        SharedLogHost torn = restarted.afterPowerFailure(_ -> SectorState.GARBAGE);
        torn.logDisk.bytes("checkpoint")[onlyCached] = 0;

        assertIntact(torn.open());
    }

    private void assertRefused(String reason, Consumer<MemoryDisk> damage) {
        SharedLogHost damaged = host.afterPowerFailure();
        damage.accept(damaged.logDisk);
        assertThatThrownBy(damaged::open).hasMessageContainingAll("shared log is damaged", reason);
    }

    private void writeWithoutCheckpoint() throws IOException {
        host.capacityBytes = 40 << 10;
        host.open().addWal().vote(1, 10).append(1, 1, 3, 900);
        host.addWal().vote(2, 11).append(1, 2, 3, 900);
        host.run();
        host.wals.getFirst().append(4, 1, 1, 10);
        host.run();
        assertThat(SharedLog.hasUnreplayedWrites(host.logDisk, 1)).isTrue();
    }

    private void crashAtEveryOperation(SharedLogHost running) {
        Predicate<String> crash =
                label -> {
                    List<MemoryDisk.CrashOutcome> outcomes =
                            List.of(
                                    _ -> SectorState.OLD,
                                    _ -> SectorState.NEW,
                                    _ -> List.of(SectorState.values()).get(random.nextInt(4)));
                    for (MemoryDisk.CrashOutcome outcome : outcomes) {
                        crashes++;
                        try {
                            SharedLogHost restarted = running.afterPowerFailure(outcome).open();
                            for (long key : restarted.replicas.keySet()) {
                                restarted.attach(key).close();
                            }
                            assertIntact(restarted.afterPowerFailure());
                        } catch (IOException refused) {
                            throw new AssertionError("after a crash before " + label, refused);
                        }
                    }
                    return false;
                };
        running.logDisk.failing = crash;
        running.witnessDisk.failing = crash;
        running.replicas.values().forEach(disk -> disk.failing = crash);
    }

    /** Reads the replicas' files without the log, as an offline tool does. */
    private void assertIntact(SharedLogHost restarted) {
        for (int key = 0; key < host.wals.size(); key++) {
            assertThat(
                            WalRecoveryChecker.check(
                                    restarted.files(key), false, host.wals.get(key).model))
                    .isEqualTo(new WalRecoveryChecker.Finding(true, false, null));
        }
    }
}

package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.storage.Disk;
import io.jangada.testing.wal.WalHarness;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Damage in both copies refuses the replicas that it may have touched, and only those. */
class SharedLogDamageTest {
    private static final int CAPACITY_BYTES = 128 << 10;
    private static final int BLOCK = 4096;
    private static final int LAST_BLOCK = 5;

    private final SharedLogHost host = new SharedLogHost();

    /**
     * Replica 0 writes the blocks 0 to 4, of which 2 and 3 hold a vote. 1 writes the last, and 2 is
     * idle.
     */
    @BeforeEach
    void write() throws IOException {
        host.capacityBytes = CAPACITY_BYTES;
        host.open();
        for (int key = 0; key < 3; key++) {
            boot(host.addWal().wal.disk());
        }
        WalHarness first = host.wals.getFirst();
        for (Runnable write :
                List.<Runnable>of(
                        () -> first.append(1, 1, 1, 900),
                        () -> first.append(2, 1, 1, 900),
                        () -> first.vote(2, 10),
                        () -> first.append(3, 2, 1, 10),
                        () -> host.wals.get(1).append(1, 1, 1, 900))) {
            write.run();
            host.run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"flipped", "zeroed", "unreadable"})
    void lostBatchRefusesItsReplicasWhichKeepTheEarlierWrites(String fault) throws IOException {
        SharedLogHost damaged = damage(fault, 1).open();
        assertThat(damaged.log().warnings())
                .singleElement()
                .asString()
                .contains("an fsynced batch", "1 replicas");
        assertThat(refused(damaged)).containsExactly(0L);
        assertThat(recover(damaged, 0).log().last()).isOne();
        assertThat(recover(damaged, 1).log().last()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"flipped", "zeroed", "unreadable"})
    void corruptLastBatchRefusesAllReplicas(String fault) throws IOException {
        SharedLogHost damaged = damage(fault, LAST_BLOCK).open();
        assertThat(damaged.log().warnings())
                .singleElement()
                .asString()
                .contains("may or may not have been acknowledged");
        assertThat(refused(damaged)).hasSize(3);
    }

    @Test
    void adjacentLostBatchesRefuseAllReplicasButThoseWithALaterFence() throws IOException {
        host.wals.get(1).wal.disk().close();
        assertThat(refused(damage("zeroed", 0, 1).open())).containsExactly(0L, 2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"redo", "checkpoint"})
    void wipedFileRefusesAllReplicasOnce(String file) throws IOException {
        SharedLogHost damaged = host.afterPowerFailure();
        Arrays.fill(damaged.logDisk.bytes(file), (byte) 0);
        assertThat(refused(damaged.open())).hasSize(3);
        assertThat(damaged.afterPowerFailure().open().log().warnings()).isEmpty();
    }

    @Test
    void keepsItsDurableMachineAlthoughItsFirstTermIsLost() throws IOException {
        Disk disk = damage("zeroed", 0).open().attach(0);
        assertThat(
                        Recovery.open(
                                disk,
                                WalHarness.IDENTITY,
                                true,
                                WalHarness.LIMITS,
                                null,
                                () -> new DurableStateMachine.Position(2, 1)))
                .isInstanceOf(RecoveryResult.Recovered.class);
    }

    @Test
    void recoversAlthoughACheckpointHasTornItsVote() throws IOException {
        SharedLogHost damaged = damage("zeroed", 1);
        Arrays.fill(damaged.files(0).bytes("vote"), (byte) 7);
        assertThat(refused(damaged.open())).containsExactly(0L);
    }

    @Test
    void copiesCompleteEachOtherBySector() throws IOException {
        SharedLogHost damaged = host.afterPowerFailure();
        damaged.logDisk.bytes("redo")[100] ^= 1;
        damaged.logDisk.bytes("redo")[CAPACITY_BYTES + 600] ^= 1;
        assertThat(refused(damaged.open())).isEmpty();
    }

    @Test
    void tornBatchRefusesNoReplica() throws IOException {
        host.logDisk.skippedFsyncs = _ -> true;
        host.wals.get(2).append(1, 1, 1, 900);
        host.run();
        SharedLogHost torn =
                host.afterPowerFailure(MemoryDisk.CrashOutcome.of(unit -> unit % 8 != 1)).open();
        assertThat(torn.log().warnings()).singleElement().asString().contains("torn write");
        assertThat(refused(torn)).isEmpty();
    }

    @Test
    void recoversAlthoughItsIdentityProvesALostRecord() throws IOException {
        for (int index = 4; !host.files(0).list().contains(FileLayout.segmentFile(4)); index += 3) {
            host.wals.getFirst().append(index, 2, 3, 1000);
            host.run();
        }
        assertThat(refused(damage("zeroed", 1).open())).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"vote", "segment-0000000000000001"})
    void recoversAlthoughACheckpointHasWrittenOneFile(String file) throws IOException {
        byte[] ahead = host.afterPowerFailure().open().files(0).bytes(file);
        SharedLogHost damaged = damage("zeroed", 1);
        damaged.files(0).write(file, 0, ByteBuffer.wrap(ahead));
        assertThat(refused(damaged.open())).containsExactly(0L);
    }

    @Test
    void remembersTheLossWhileTheReplicasFilesFail() throws IOException {
        SharedLogHost damaged = damage("zeroed", 1);
        damaged.files(0).failing = label -> label.startsWith("write");
        assertThat(refused(damaged.open().afterPowerFailure().open())).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void remembersTheLossThroughPowerFailureInTheStart(boolean checkpointLost) throws IOException {
        SharedLogHost damaged = damage("zeroed", LAST_BLOCK);
        if (checkpointLost) {
            Arrays.fill(damaged.logDisk.bytes("checkpoint"), (byte) 0);
        }
        damaged.logDisk.force("redo");
        damaged.logDisk.force("checkpoint");
        List<SharedLogHost> interrupted = new ArrayList<>();
        for (MemoryDisk disk : List.of(damaged.logDisk, damaged.witnessDisk, damaged.files(1))) {
            disk.failing =
                    _ -> {
                        interrupted.add(damaged.afterPowerFailure());
                        return false;
                    };
        }
        damaged.open();
        assertThat(interrupted)
                .isNotEmpty()
                .allSatisfy(each -> assertThat(refused(each.open())).hasSize(3));
    }

    private SharedLogHost damage(String fault, int... blocks) {
        SharedLogHost damaged = host.afterPowerFailure();
        byte[] ring = damaged.logDisk.bytes("redo");
        for (int block : blocks) {
            for (int at = block * BLOCK; at < ring.length; at += CAPACITY_BYTES) {
                switch (fault) {
                    case "flipped" -> ring[at + 100] ^= 1;
                    case "zeroed" -> Arrays.fill(ring, at, at + BLOCK, (byte) 0);
                    default -> damaged.logDisk.makeUnreadable("redo", at, BLOCK);
                }
            }
        }
        return damaged;
    }

    /** Also checks that every replica recovers. */
    private static List<Long> refused(SharedLogHost started) throws IOException {
        List<Long> keys = new ArrayList<>();
        for (long key : started.replicas.keySet()) {
            recover(started, key);
            if (boot(started.files(key)).isRefused()) {
                keys.add(key);
            }
        }
        return keys;
    }

    private static RecoveryResult.Recovered recover(SharedLogHost started, long key)
            throws IOException {
        try (Disk disk = started.attach(key)) {
            return WalHarness.recover(disk, false);
        }
    }

    private static BootGuard boot(Disk disk) throws IOException {
        return BootGuard.open(disk, Recovery.readIdentity(disk), () -> 1, () -> 0);
    }
}

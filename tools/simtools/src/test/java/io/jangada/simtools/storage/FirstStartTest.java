package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.disk.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Random;

/** A failed fsync of a directory may drop new names, which no later fsync then makes durable. */
final class FirstStartTest {
    private static final Identity IDENTITY = Identity.expected(7, new ServerId(1), 5, "");
    private static final Limits LIMITS =
            new Limits(256 << 10, 16 << 10, 16 << 10, 1 << 20, 64 << 10, 16 << 10, 64);

    private int fsyncsUntilFailure;

    @Test
    void keepsItsFilesWhicheverFsyncOfTheDirectoryFailed() {
        int failing = 0;
        while (failsAndRecovers(failing)) {
            failing++;
        }
        assertThat(failing).as("fsyncs of the directory in a first start").isGreaterThan(3);
    }

    /** Returns false if a first start has too few fsyncs to reach the failing one. */
    private boolean failsAndRecovers(int failing) {
        for (int seed = 0; seed < 16; seed++) {
            Choice choice = new Random(seed)::nextLong;
            SimDisk disk = new SimDisk((kind, _) -> fault(kind), SimDisk.Later.AT_ONCE, choice);
            fsyncsUntilFailure = failing;
            if (start(disk).isEmpty()) {
                return false;
            }
            assertThat(start(disk)).isEmpty();
            disk.powerCut(choice, false);

            assertThat(disk.files())
                    .as("fsync %d, seed %d", failing, seed)
                    .contains("identity", "vote", "boots");
            assertThat(start(disk)).as("fsync %d, seed %d", failing, seed).isEmpty();
        }
        return true;
    }

    private SimDisk.Fault fault(SimDisk.Kind kind) {
        return kind == SimDisk.Kind.FORCE_DIRECTORY && fsyncsUntilFailure-- == 0
                ? SimDisk.Fault.IO_ERROR
                : SimDisk.Fault.NONE;
    }

    /** Starts and kills a member, and returns why the start failed, or an empty string. */
    private static String start(SimDisk disk) {
        try {
            return switch (Recovery.open(disk, IDENTITY, false, LIMITS)) {
                case RecoveryResult.Refused(String reason) -> reason;
                case RecoveryResult.Recovered storage -> {
                    BootGuard _ = BootGuard.open(disk, storage.identity(), () -> 1, () -> 0);
                    yield "";
                }
            };
        } catch (IOException failure) {
            return failure.toString();
        } finally {
            disk.killed();
        }
    }
}

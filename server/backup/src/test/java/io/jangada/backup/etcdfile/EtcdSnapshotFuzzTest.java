package io.jangada.backup.etcdfile;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;

import io.jangada.backup.bbolt.DamagedFileException;
import io.jangada.backup.etcdfile.EtcdSnapshotFile.HashCheck;
import io.jangada.testing.Fuzz;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** Mutates a snapshot of etcd. Its hash is skipped, so that the mutations reach the decoders. */
final class EtcdSnapshotFuzzTest {
    private static final Path SAMPLE = Path.of("src/test/resources/etcd/etcd-3.6.14.db");

    /** The sample has 78 kB. This leaves room for the classes that a first error message loads. */
    private static final long ALLOCATED_BYTES_MAX = 16 << 20;

    @TempDir private Path folder;

    @Test
    void unmutatedSampleLoadsWithoutItsHashBeingChecked() throws IOException {
        assertThat(RestoredDatabase.of(verify(SAMPLE)).store().keys()).isPositive();
    }

    @Test
    @Tag("fuzz")
    void fileIsRefusedWithAnOffsetOrGivesAStoreThatLoads() throws IOException {
        byte[] valid = Files.readAllBytes(SAMPLE);
        RestoredDatabase.of(
                EtcdSnapshotFile.read(
                        SAMPLE,
                        HashCheck.REQUIRED,
                        Path.of(System.getProperty("java.io.tmpdir")),
                        _ -> {}));
        Path file = folder.resolve("db");
        long accepted = 0;
        Fuzz fuzz = new Fuzz();
        while (fuzz.nextRound()) {
            Files.write(file, fuzz.mutate(valid, 0));
            long before = allocated();
            try {
                RestoredDatabase.of(verify(file));
                accepted++;
            } catch (DamagedFileException refused) {
                assertThat(refused).hasMessageMatching(".* at \\d+: .*");
            }
            assertThat(allocated() - before)
                    .as("round %d", fuzz.rounds())
                    .isLessThan(ALLOCATED_BYTES_MAX);
        }
        assertThat(accepted).isBetween(fuzz.rounds() / 20, fuzz.rounds() * 9 / 10);
    }

    private static EtcdSnapshotFile verify(Path file) throws IOException {
        return EtcdSnapshotFile.read(
                file, HashCheck.SKIPPED, Path.of(System.getProperty("java.io.tmpdir")), _ -> {});
    }

    private static long allocated() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getCurrentThreadAllocatedBytes();
    }
}

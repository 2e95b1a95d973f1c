package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.recovery.RecoveryReader;
import io.jangada.node.internal.wal.IdentityFile;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalModel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/** A hosted log that was left in order continues without an fsync, and any other is recovered. */
class LogResumerTest {
    private SharedLogHost host = new SharedLogHost();
    private WalModel model = new WalModel();

    @BeforeEach
    void runOnce() throws IOException {
        WalHarness first = host.open().addWal();
        boot(first);
        first.vote(1, 1).append(1, 1, 3, 100);
        host.run();
        model = first.model;
    }

    private static BootGuard boot(WalHarness life) throws IOException {
        return BootGuard.open(
                life.wal.disk(),
                life.recovered.identity(),
                () -> life.model.log().size() + 1,
                () -> 0);
    }

    private void cutPower() throws IOException {
        host = host.afterPowerFailure().open();
        host.files(0).labels.clear();
    }

    private WalHarness reopen() throws IOException {
        host.wals.add(WalHarness.reopen(host.attach(0), false, model));
        return host.wals.getLast();
    }

    @Test
    void startChangesNoFileOfTheReplica() throws IOException {
        cutPower();
        boot(reopen());
        host.run();

        assertThat(host.files(0).labels).isEmpty();
    }

    @Test
    void resumedLogKeepsItsEntriesAndBootsThroughPowerCuts() throws IOException {
        for (int start = 2; start <= 8; start++) {
            cutPower();
            WalHarness life = reopen();
            assertThat(life.readLog()).isEqualTo(model.log());
            assertThat(life.recovered.warnings()).isEmpty();
            assertThat(boot(life).claim().history().epoch()).isEqualTo(start);
            life.append(model.log().size() + 1, 1, 2, 100);
            host.run();
        }
    }

    @Test
    void marksALastBatchThatNothingProves() throws IOException {
        cutPower();
        reopen().now += 1_000_000_000L;
        host.logDisk.labels.clear();
        host.runAfterSeconds(1);

        assertThat(host.logDisk.labels).contains("write redo");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spare.tmp", "writes-lost", "snapshot-export"})
    void recoversADirectoryWithALeftover(String file) throws IOException {
        cutPower();
        host.files(0).create(file, 0);
        reopen();

        assertThat(host.files(0).labels).contains("force identity", "force vote");
    }

    @Test
    void recoversADirectoryWhoseIdentityWasWrittenHalf() throws Exception {
        cutPower();
        MemoryDisk files = host.files(0);
        byte[] before = files.bytes("identity").clone();
        IdentityFile identity =
                new RecoveryReader(files, files.list(), new ArrayList<>()).readIdentity();
        identity.writeWatermark(0);
        files.write("identity", 4096, ByteBuffer.wrap(before, 4096, 4096));
        files.labels.clear();
        reopen();

        assertThat(files.labels).contains("force identity", "force vote");
    }

    @Test
    void syncsTheDirectoryBeforeItsFirstCompaction() throws IOException {
        cutPower();
        WalHarness life = reopen().snapshot(3, 1);
        life.wal.requestSeal();
        host.run();
        host.files(0).labels.clear();
        life.compact(3);
        host.run();

        assertThat(host.files(0).labels)
                .startsWith("directory")
                .anyMatch(label -> label.startsWith("delete segment"));
    }
}

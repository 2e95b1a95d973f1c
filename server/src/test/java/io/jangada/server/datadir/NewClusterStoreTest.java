package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.server.legacy.ConversionLog;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

final class NewClusterStoreTest {
    @Test
    void founderHasItsStoreOnDiskWithoutAConversion(@TempDir Path folder) throws Exception {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger conversions = Logger.getLogger(ConversionLog.class.getName());
        conversions.setFilter(line -> lines.add(line.getMessage()));
        try (TestMember member = TestMember.start(folder);
                Client client = member.client().build()) {
            member.awaitLatestClusterVersion();
            client.put("key", "value");

            assertThat(member.replica().store().isOnDisk()).isTrue();
            assertThat(lines).noneMatch(line -> line.contains(folder.getFileName().toString()));
        } finally {
            conversions.setFilter(null);
        }
    }
}

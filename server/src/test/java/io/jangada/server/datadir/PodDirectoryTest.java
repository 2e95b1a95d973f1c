package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.Flags;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.kubernetes.ClusterEntry.Volume;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class PodDirectoryTest {
    @TempDir private Path folder;

    private ServerConfig config(String... flags) throws StartupException {
        Map<String, String> environment = Map.of("ETCD_DATA_DIR", "" + folder.resolve("data"));
        return ConfigLoader.load(Flags.read(List.of(flags), environment));
    }

    @Test
    void tellsAMemberFromAnEmptyAndARemovedDirectory() throws StartupException {
        PodDirectory pod = new PodDirectory(config());
        assertThat(pod.classify(_ -> false)).isEqualTo(Volume.UNUSED);
        assertThat(
                        new PodDirectory(config("--initial-cluster-state=existing"))
                                .classify(_ -> false))
                .isEqualTo(Volume.EMPTY_OF_EXISTING_CLUSTER);

        TestHosts.open(config()).close();
        assertThat(pod.classify(_ -> false)).isNull();
        assertThat(pod.classify(_ -> true)).isEqualTo(Volume.REMOVED);
        assertThat(new PodDirectory(config("--force-new-cluster")).classify(_ -> true)).isNull();

        pod.discardMember();
        assertThat(pod.classify(_ -> true)).isEqualTo(Volume.UNUSED);
    }

    @Test
    void restoredDirectoryIsAMemberOnlyAfterItsFirstStart() throws StartupException, IOException {
        ServerConfig config = config();
        ServerDirectory directory = new ServerDirectory(config.dataDir());
        directory.openMemberDisk().close();
        directory.writeRecord(ServerRecords.ofInitialMember(config.cluster(), config.name(), "ab"));
        assertThat(new PodDirectory(config).classify(_ -> false)).isEqualTo(Volume.UNUSED);

        TestHosts.open(config()).close();
        assertThat(new PodDirectory(config).classify(_ -> false)).isNull();
    }
}

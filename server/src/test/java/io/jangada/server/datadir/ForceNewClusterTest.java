package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.config.Flags;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.transport.Addresses;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** What {@code --force-new-cluster} changes in a data directory, and what it keeps. */
final class ForceNewClusterTest {
    private static final String FORCE = "--force-new-cluster";

    @TempDir private Path folder;

    private ServerConfig config(String... flags) throws StartupException {
        List<String> arguments = new ArrayList<>();
        arguments.add("--data-dir=" + folder.resolve("data"));
        arguments.add("--name=a");
        arguments.add("--initial-advertise-peer-urls=http://127.0.0.1:1");
        arguments.add("--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2");
        arguments.addAll(List.of(flags));
        return ConfigLoader.load(Flags.read(arguments, Map.of()));
    }

    private DataDirectory open(String... flags) throws Exception {
        DataDirectory data = DataDirectory.open(config(flags));
        data.storage().journal().close();
        return data;
    }

    private Path cluster() {
        return folder.resolve("data").resolve("cluster");
    }

    @Test
    void createsSingleMemberClusterAtThePreviousPeerUrls() throws Exception {
        ClusterBootstrap before = open().bootstrap();
        DataDirectory data = open(FORCE);
        ServerId a = before.memberId();
        assertThat(data.bootstrap().mode()).isEqualTo(ClusterBootstrap.Mode.FORCED);
        assertThat(data.bootstrap().memberId()).isEqualTo(a);
        assertThat(data.bootstrap().clusterId())
                .isNotEqualTo(before.clusterId())
                .isEqualTo(data.storage().identity().clusterId());
        assertThat(data.bootstrap().names()).containsOnlyKeys(a).containsValue("a");
        Members members = Objects.requireNonNull(data.storage().log().configurations().get(1L));
        assertThat(members.all()).containsExactly(a);
        assertThat(Addresses.of(members).urls()).isEqualTo(data.bootstrap().addresses().urls());
        assertThat(data.bootstrap().addresses().urls().get(a))
                .containsExactly("http://127.0.0.1:1");
        assertThat(data.bootstrap().initialConfiguration()).isEqualTo(members);
        assertThat(data.bootstrap().isOnlyMember()).isTrue();
        assertThat(ClusterBootstrap.read(cluster())).isEqualTo(data.bootstrap());
    }

    @Test
    void repeatedFlagHasNoEffectUntilAStartWithoutIt() throws Exception {
        open();
        ClusterBootstrap forced = open(FORCE).bootstrap();
        DataDirectory again = open(FORCE);
        assertThat(again.bootstrap()).isEqualTo(forced);
        assertThat(again.storage().log().last()).isEqualTo(1);
        ClusterBootstrap settled = open().bootstrap();
        assertThat(settled.clusterId()).isEqualTo(forced.clusterId());
        assertThat(settled.mode()).isEqualTo(ClusterBootstrap.Mode.KEPT);
        assertThat(settled.initialConfiguration()).isEqualTo(forced.initialConfiguration());
        assertThat(open().bootstrap()).isEqualTo(settled);
        DataDirectory second = open(FORCE);
        assertThat(second.bootstrap().clusterId()).isNotEqualTo(forced.clusterId());
        assertThat(second.storage().log().last()).isEqualTo(2);
    }

    /**
     * The file {@code cluster} is written last; after a crash, the identity determines its content.
     */
    @Test
    void rewritesStaleClusterFileWithAndWithoutTheFlag() throws Exception {
        ClusterBootstrap old = open().bootstrap();
        ClusterBootstrap forced = open(FORCE).bootstrap();
        old.write(folder.resolve("data"));
        assertThat(open().bootstrap()).isEqualTo(forced);
        old.write(folder.resolve("data"));
        DataDirectory again = open(FORCE);
        assertThat(again.bootstrap()).isEqualTo(forced);
        assertThat(again.storage().log().last()).isEqualTo(1);
        assertThat(ClusterBootstrap.read(cluster())).isEqualTo(forced);
    }

    @Test
    void rejectsDirectoryWithoutData() {
        assertThatThrownBy(() -> open(FORCE))
                .isInstanceOf(StartupException.class)
                .hasMessage(
                        "--force-new-cluster needs the data of an existing member, but data"
                                + " directory "
                                + folder.resolve("data")
                                + " has none");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void flagIsBooleanAndOffByDefault() throws Exception {
        assertThat(config().forceNewCluster()).isFalse();
        assertThat(config(FORCE).forceNewCluster()).isTrue();
        assertThat(config(FORCE + "=false").forceNewCluster()).isFalse();
        assertThatThrownBy(() -> config(FORCE + "=perhaps"))
                .hasMessage("--force-new-cluster: \"perhaps\" is neither true nor false");
    }
}

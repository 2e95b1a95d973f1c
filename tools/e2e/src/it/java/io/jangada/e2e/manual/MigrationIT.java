package io.jangada.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.manual.ManualPage.Step;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the commands of docs/start/migration.md against a real etcd, on free ports. PatroniStandbyIT
 * runs those for Patroni.
 */
@Tag("long")
final class MigrationIT {
    private final int port = FreePorts.range(4);

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    private ManualPage page;
    private EtcdProcess etcd;
    private TestProcess standby;
    private Step promote;
    private List<Step> waysBack;

    @BeforeEach
    void followEtcd() throws IOException {
        Files.createDirectory(folder.resolve("etcd"));
        etcd = EtcdProcess.start(folder.resolve("etcd"), port, port + 1);
        page = new ManualPage("docs/start/migration.md", folder);
        page.replace("10.0.0.1:2379", "127.0.0.1:" + port);
        page.replace("10.0.1.1:2379", "127.0.0.1:" + (port + 2));
        page.replace("10.0.1.1:2380", "127.0.0.1:" + (port + 3));
        page.replace("8120", "2");
        // etcdctl refuses a flag whose variable is set too.
        page.replace("etcdctl --endpoints", "env -u ETCDCTL_ENDPOINTS etcdctl --endpoints");
        assertThat(onEtcd("put greeting hello")).contains("OK");

        List<Step> steps = page.steps("From etcd");
        waysBack = page.steps("The way back");
        assertThat(List.of(steps, page.steps("Move Patroni"), waysBack, page.steps()))
                .map(List::size)
                .containsExactly(4, 4, 2, 10);
        standby = page.start(steps.get(0));
        page.repeat(steps.get(1));
        page.run(steps.get(2));
        promote = steps.get(3);
    }

    @AfterEach
    void stop() {
        page.close();
        etcd.close();
    }

    @Test
    void forwardsWritesUntilThePromotion() {
        assertThat(onJangada("put greeting forwarded")).contains("OK");
        assertThat(onEtcd("get greeting")).contains("forwarded");
        page.replace("8120", "3");

        page.run(promote);

        assertThat(onEtcd("put greeting lost")).contains("corrupt cluster");
        etcd.stop();
        assertThat(onJangada("get greeting")).contains("forwarded");
        assertThat(onJangada("put greeting moved")).contains("OK");
    }

    @Test
    void etcdTakesWritesAgainWithoutTheStandby() {
        page.run(waysBack.get(0));
        page.run(promote);
        standby.closeWithChildren();

        page.run(waysBack.get(1));

        assertThat(onEtcd("put greeting back")).contains("OK");
    }

    private String onEtcd(String command) {
        return shell("etcdctl --endpoints 10.0.0.1:2379 " + command);
    }

    private String onJangada(String command) {
        return shell("jangada --endpoints 10.0.1.1:2379 " + command);
    }

    private String shell(String command) {
        return page.execute(new Step("", command + " 2>&1", "")).out();
    }
}

package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.manual.ManualPage;
import io.jangada.e2e.manual.ManualPage.Step;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs what docs/start/kubeadm.md has beyond the migration of {@link KubernetesStandbyIT}. */
@Tag("slow")
final class KubeadmIT {
    private static final String SHOP = "/api/v1/namespaces/shop";
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String READY = "ready to serve client requests";

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void renewsRevertsRestoresAndGoesBack() throws IOException {
        try (KubeadmNode node = new KubeadmNode(folder)) {
            ManualPage page = node.page;
            TestProcess member = migrate(node, page);
            page.steps("Upgrades and certificates").forEach(page::run);
            ApiServer server = node.startApiServer();
            bringBackNamespace(node, page, server);

            page.steps("Back up").forEach(page::run);
            server.create(MAPS, "metadata: {name: lost}");
            server.stop();
            KubeadmNode.stop(member);
            page.steps("Restore").forEach(page::run);
            member = node.startJangada();
            server = node.startApiServer();
            assertThat(server.has(MAPS + "/lost")).isFalse();
            assertThat(server.has(SHOP + "/services/web")).isTrue();

            server.create(MAPS, "metadata: {name: kept}");
            String kept = server.get(MAPS + "/kept");
            server.stop();
            // etcd 3.4 has no etcdutl.
            page.replace("etcdutl", "etcdctl");
            page.steps("Back to etcd after the promotion").forEach(page::run);
            KubeadmNode.stop(member);
            node.startEtcd();
            assertThat(node.startApiServer().get(MAPS + "/kept")).isEqualTo(kept);
        }
    }

    /** Returns the member, after its restart without the standby's flags. */
    private static TestProcess migrate(KubeadmNode node, ManualPage page) throws IOException {
        TestProcess etcd = node.startEtcd();
        TestProcess standby = node.startStandby();
        String onEtcd = Files.readString(node.manifest("kube-apiserver"));
        page.steps("Move the API servers").forEach(page::run);
        page.steps("Back to etcd before the promotion").forEach(page::run);
        assertThat(node.manifest("kube-apiserver")).hasContent(onEtcd);
        page.steps("Move the API servers").forEach(page::run);
        page.steps("Promote").forEach(page::run);
        KubeadmNode.stop(etcd);
        KubeadmNode.stop(standby);
        TestProcess member = node.startJangada();
        member.awaitLine(READY);
        return member;
    }

    private static void bringBackNamespace(KubeadmNode node, ManualPage page, ApiServer server)
            throws IOException {
        TestProcess controllers = node.startControllerManager(server);
        server.create("/api/v1/namespaces", "metadata: {name: shop}");
        server.create(SHOP + "/secrets", "metadata: {name: login}");
        server.create(SHOP + "/services", "{metadata: {name: web}, spec: {ports: [{port: 80}]}}");
        Await.sparingly("the controllers run", () -> server.has(SHOP + "/serviceaccounts/default"));
        // A time stands for a revision of up to two seconds earlier.
        Instant before = Instant.now().plusSeconds(3);
        Await.until("that time has passed", () -> Instant.now().isAfter(before));
        page.replace("2030-01-31T12:00:00Z", before.toString());
        server.delete(SHOP);
        server.create(MAPS, "metadata: {name: newer}");
        Await.sparingly("the namespace is gone", () -> !server.has(SHOP));

        Step preview = page.steps("Bring back a deleted namespace").getFirst();
        String printed = page.run(preview);
        String flags = printed.substring(printed.lastIndexOf(" --base-revision"));
        page.run(new Step(preview.heading(), preview.command() + flags, "..."));

        assertThat(server.get(SHOP)).contains("\"Active\"");
        assertThat(List.of(SHOP + "/secrets/login", SHOP + "/services/web", MAPS + "/newer"))
                .allMatch(server::has);
        KubeadmNode.stop(controllers);
    }
}

package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.e2e.deploy.LocalContainers.Container;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Has Compose resolve the Compose file, and runs its services as {@link LocalContainers}. */
@Tag("long")
final class ComposeIT {
    @TempDir private Path folder;

    private record Service(Container container, List<String> healthCheck) {}

    @BeforeAll
    static void assumeCompose() {
        Tools.assume("docker-compose");
    }

    @Test
    void servicesUseThisVersionWithMemoryLimitAndLoopbackPorts() {
        Map<String, JsonElement> services = configuration();
        assertThat(services).hasSize(3);
        for (JsonElement each : services.values()) {
            JsonObject service = each.getAsJsonObject();
            assertThat(service.get("image").getAsString())
                    .isEqualTo("jangada:" + ReportedVersions.JANGADA);
            assertThat(service.get("mem_limit").getAsLong()).isEqualTo(1L << 30);
            assertThat(service.getAsJsonArray("ports"))
                    .extracting(port -> port.getAsJsonObject().get("host_ip").getAsString())
                    .containsExactly("127.0.0.1");
        }
    }

    @Test
    void membersAreHealthyOnlyWithQuorumAndKeepDataInTheirVolumes() throws IOException {
        try (LocalContainers containers = new LocalContainers(folder)) {
            List<Service> services = services(containers);
            Service first = services.getFirst();
            List<TestProcess> members = new ArrayList<>();
            members.add(containers.start(first.container()));
            ExitResult connectedButUnhealthy = new ExitResult("", 1);
            Await.sparingly(
                    "the first member responds that it is not ready",
                    () ->
                            containers
                                    .exec(first.container(), first.healthCheck())
                                    .equals(connectedButUnhealthy));

            services.subList(1, 3).forEach(each -> members.add(containers.start(each.container())));
            services.forEach(each -> awaitHealthy(containers, each));
            containers.jangadaOk(first.container(), "put", "greeting", "hello");
            assertThat(containers.jangadaOk(first.container(), "endpoint", "health", "--cluster"))
                    .contains("jangada-1:", "jangada-2:", "jangada-3:");
            assertThat(members.getFirst().log()).doesNotContain("ETCD_");

            members.forEach(member -> member.signal("TERM"));
            members.forEach(member -> assertThat(member.awaitExit()).isZero());
            for (int i = 1; i <= 3; i++) {
                assertThat(containers.volume("data-" + i).resolve("data/member")).isDirectory();
            }
            services.subList(1, 3).forEach(each -> containers.start(each.container()));
            Service last = services.getLast();
            awaitHealthy(containers, last);
            assertThat(containers.jangadaOk(last.container(), "get", "greeting"))
                    .isEqualTo("greeting\nhello\n");
        }
    }

    private static void awaitHealthy(LocalContainers containers, Service service) {
        Await.sparingly(
                service.container().host() + " is healthy",
                () -> containers.exec(service.container(), service.healthCheck()).status() == 0);
    }

    private List<Service> services(LocalContainers containers) throws IOException {
        List<Service> services = new ArrayList<>();
        for (Map.Entry<String, JsonElement> entry : configuration().entrySet()) {
            JsonObject service = entry.getValue().getAsJsonObject();
            containers.publish(entry.getKey(), entry.getKey());
            assertThat(service.get("entrypoint").isJsonNull()).isTrue();
            assertThat(service.get("command").isJsonNull()).isTrue();
            Map<String, String> environment = new HashMap<>();
            service.getAsJsonObject("environment")
                    .asMap()
                    .forEach((name, value) -> environment.put(name, unescape(value)));
            Map<String, Path> mounts = new HashMap<>();
            for (JsonElement each : service.getAsJsonArray("volumes")) {
                JsonObject volume = each.getAsJsonObject();
                mounts.put(
                        volume.get("target").getAsString(),
                        containers.volume(volume.get("source").getAsString()));
            }
            List<String> test =
                    service.getAsJsonObject("healthcheck").getAsJsonArray("test").asList().stream()
                            .map(ComposeIT::unescape)
                            .toList();
            assertThat(test).startsWith("CMD");
            List<String> command = List.of("jangada", "server");
            services.add(
                    new Service(
                            new Container(entry.getKey(), command, environment, mounts),
                            test.subList(1, test.size())));
        }
        return services;
    }

    /** Compose doubles each dollar sign in its output. */
    private static String unescape(JsonElement text) {
        return text.getAsString().replace("$$", "$");
    }

    /** Returns the services by name. A warning of Compose makes its output invalid JSON. */
    private Map<String, JsonElement> configuration() {
        String file = "--file=" + DeployFiles.COMPOSE;
        ExitResult run =
                TestProcess.run(folder, List.of("docker-compose", file, "config", "--format=json"));
        assertThat(run.status()).as(run.out()).isZero();
        return JsonParser.parseString(run.out())
                .getAsJsonObject()
                .getAsJsonObject("services")
                .asMap();
    }
}

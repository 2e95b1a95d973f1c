package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftHostListener;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.ReplicaFactory;
import io.jangada.micrometer.RaftHostMetrics;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

class RaftHostAutoConfigurationTest {
    private final String address = "127.0.0.1:" + FreePorts.free();

    @TempDir Path directory;

    private ApplicationContextRunner configured() {
        ReplicaFactory<Long> factory = replica -> RaftNode.builder((index, command) -> index);
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(
                                RaftNodeAutoConfiguration.class, RaftHostAutoConfiguration.class))
                .withBean(ReplicaFactory.class, () -> factory)
                .withPropertyValues(
                        "jangada.host.cluster=ledger",
                        "jangada.host.directory=" + directory,
                        "jangada.host.address=" + address,
                        "jangada.host.memory-budget=64MB");
    }

    @Test
    void tellsAListenerBean() {
        Set<Long> started = ConcurrentHashMap.newKeySet();
        RaftHostListener<Object> listener =
                new RaftHostListener<>() {
                    @Override
                    public void onReplicaStarted(long group, RaftNode<Object> replica) {
                        started.add(group);
                    }
                };
        configured()
                .withBean(RaftHostListener.class, () -> listener)
                .run(context -> {
                    RaftHost<?> host = context.getBean(RaftHost.class);
                    host.ensureGroup(7, List.of(address)).join();
                    Await.until(() -> started.contains(7L));
                });
    }

    @Test
    void startsAHostInPlaceOfAMember() {
        configured()
                .run(context -> {
                    assertThat(context)
                            .doesNotHaveBean(RaftNode.class)
                            .hasSingleBean(RaftHostMetrics.class);
                    RaftHost<?> host = context.getBean(RaftHost.class);
                    HealthIndicator health = context.getBean(HealthIndicator.class);
                    host.createGroup(7, List.of(address)).join();

                    assertThat(host.groupsMax()).isEqualTo(512);
                    Await.until(() ->
                            Objects.requireNonNull(health.health()).getStatus().equals(Status.UP));
                    host.createGroup(8, List.of(address)).join();
                    host.group(8).close();
                    Health degraded = Objects.requireNonNull(health.health());
                    assertThat(degraded.getStatus().getCode()).isEqualTo("DEGRADED");
                    assertThat(degraded.getDetails()).containsEntry("reason", "failed: group 8");

                    host.group(7).close();
                    Health down = Objects.requireNonNull(health.health());
                    assertThat(down.getStatus()).isEqualTo(Status.DOWN);
                    assertThat(down.getDetails()).containsEntry("failed", 2);
                });
    }

    @Test
    void namesAnInvalidProperty() {
        configured()
                .withPropertyValues("jangada.host.memory-budget=1MB")
                .run(context ->
                        assertThat(context.getStartupFailure())
                                .hasStackTraceContaining(
                                        "jangada.host.memory-budget: memoryBudget must be"));
    }

    @Test
    void passesTheCredentialsOfAdministratorsToTheBuilder() {
        configured()
                .withPropertyValues("jangada.host.admin-secret=" + directory.resolve("none"))
                .run(context ->
                        assertThat(context.getStartupFailure())
                                .hasStackTraceContaining("adminSecret: "));
        configured()
                .withPropertyValues("jangada.host.administrators=a,b")
                .run(context ->
                        assertThat(context.getStartupFailure())
                                .hasStackTraceContaining("administrators needs mutual tls"));
    }

    @Test
    void startsNothingIfDisabled() {
        configured()
                .withPropertyValues("jangada.host.enabled=false")
                .run(context ->
                        assertThat(context)
                                .doesNotHaveBean(RaftHost.class)
                                .doesNotHaveBean(RaftNode.class));
    }
}

package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.embedded.RaftListener;
import io.jangada.embedded.RaftNode;
import io.jangada.node.RaftCodec;
import io.jangada.node.TypedStateMachine;
import io.micrometer.core.instrument.MeterRegistry;

import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Two Boot applications form a cluster. This file is also compiled alone, under Boot's parent. */
@NullUnmarked
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(OutputCaptureExtension.class)
class BootApplicationTest {
    @TempDir Path directory;

    /** Each holds a member's port until that starts. */
    @AutoClose private ServerSocket firstPort;

    @AutoClose private ServerSocket secondPort;

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Counter.class, CounterService.class})
    static final class Application {}

    static final class Counter implements TypedStateMachine<Long, Long>, AutoCloseable {
        long sum;
        volatile boolean failing;
        Runnable onClose = () -> {};

        @Override
        public RaftCodec<Long> commandCodec() {
            return RaftCodec.ofLong();
        }

        @Override
        public Long apply(long index, Long amount) {
            if (failing) {
                throw new IllegalStateException("planted");
            }
            return sum += amount;
        }

        @Override
        public void close() {
            onClose.run();
        }
    }

    static final class CounterService implements RaftListener {
        final RaftNode<Long> node;
        final CompletableFuture<String> failure = new CompletableFuture<>();
        final CompletableFuture<Object> brokenBy = new CompletableFuture<>();

        CounterService(RaftNode<Long> node) {
            this.node = node;
        }

        @Override
        public void onFailed(String reason, Throwable cause) {
            failure.complete(reason);
        }

        @EventListener
        void onLiveness(AvailabilityChangeEvent<LivenessState> event) {
            if (event.getState() == LivenessState.BROKEN) {
                brokenBy.complete(event.getSource());
            }
        }
    }

    @BeforeEach
    void reservePorts() throws IOException {
        firstPort = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        secondPort = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private ConfigurableApplicationContext run(long id, String... arguments) {
        return new SpringApplicationBuilder(Application.class)
                .properties(
                        "spring.main.banner-mode=off",
                        "management.endpoints.web.exposure.include=health",
                        "jangada.node.cluster=counter",
                        "jangada.node.self=" + id,
                        "jangada.node.directory=" + directory.resolve("member-" + id),
                        "jangada.node.request-timeout=1m")
                .run(arguments);
    }

    private static String address(ServerSocket port) {
        return "127.0.0.1:" + port.getLocalPort();
    }

    private static String health(ConfigurableApplicationContext application) {
        return application
                .getBean(HealthEndpoint.class)
                .healthForPath("raft")
                .getStatus()
                .getCode();
    }

    @Test
    void replicatesReportsAndClosesInOrder() throws IOException {
        CompletableFuture<Boolean> memberClosedFirst = new CompletableFuture<>();
        firstPort.close();
        try (var first = run(1, "--jangada.node.members.1=" + address(firstPort))) {
            RaftNode<Long> node = first.getBean(CounterService.class).node;
            first.getBean(Counter.class).onClose =
                    () -> memberClosedFirst.complete(node.node().whenClosed().isDone());
            node.awaitReady().join();
            assertThat(node.propose(RaftCodec.ofLong(), 5L).join().orElseThrow()).isEqualTo(5);
            assertThat(health(first)).isEqualTo("UP");
            assertThat(first.getBean(MeterRegistry.class).get("jangada.running").gauge().value())
                    .isOne();

            joinAndFail(node);
        }
        assertThat(memberClosedFirst).isCompletedWithValue(true);
    }

    private void joinAndFail(RaftNode<Long> leader) throws IOException {
        secondPort.close();
        try (var second =
                run(
                        2,
                        "--spring.main.lazy-initialization=true",
                        "--jangada.node.join=" + address(firstPort),
                        "--jangada.node.listen=" + address(secondPort))) {
            assertThat(directory.resolve("member-2")).isNotEmptyDirectory();
            assertThat(health(second)).isEqualTo("OUT_OF_SERVICE");
            CounterService service = second.getBean(CounterService.class);
            Counter counter = second.getBean(Counter.class);

            leader.addLearner(2, address(secondPort)).join();
            service.node.awaitReady().join();
            assertThat(service.node.readLocal(() -> counter.sum).join()).isEqualTo(5);

            counter.failing = true;
            leader.propose(RaftCodec.ofLong(), 1L).join().orElseThrow();
            assertThat(service.failure.join()).contains("planted");
            assertThat(service.brokenBy.join()).isInstanceOf(Throwable.class);
            assertThat(health(second)).isEqualTo("DOWN");
        }
    }

    @Test
    void explainsATakenPort(CapturedOutput output) {
        assertThatThrownBy(() -> run(1, "--jangada.node.members.1=" + address(firstPort)))
                .hasRootCauseInstanceOf(IOException.class);

        assertThat(output.getAll())
                .contains("The Raft member cannot start. jangada.node: cannot listen on");
    }
}

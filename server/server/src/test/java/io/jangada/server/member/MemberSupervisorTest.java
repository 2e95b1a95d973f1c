package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.kv.engine.EngineException;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The limits on restarts within the process. */
final class MemberSupervisorTest {
    private static final String READY = "ready";
    private final EngineException corruption =
            EngineException.corruption("a block has a bad checksum", null);

    @TempDir private Path folder;

    private final List<Integer> ports = FreePorts.free(4);
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void limitCountsOnlyTheAllowedEventsOfTheLastHour() {
        HourlyLimit limit = new HourlyLimit(2);
        assertThat(List.of(0, 30, 59, 61, 62, 91))
                .map(minute -> limit.tryCount(TimeUnit.MINUTES.toNanos(minute)))
                .containsExactly(true, true, false, true, false, true);
    }

    @Test
    @Tag("long")
    void stopsWhenTheEngineStopsANinthTime() throws Exception {
        try (MemberSupervisor member = start(0, "m0=" + url(0))) {
            assertThat(failRepeatedly(member, 9, EngineException.failure("stopped", corruption)))
                    .contains("stopped 9 times within an hour");
        }
    }

    @Test
    @Tag("long")
    void stopsInPlaceOfAFourthRebuild() throws Exception {
        String cluster = "m0=" + url(0) + ",m1=" + url(1);
        try (MemberSupervisor member = start(0, cluster);
                MemberSupervisor peer = start(1, cluster)) {
            run(peer, () -> {});
            assertThat(failRepeatedly(member, 4, corruption))
                    .contains("after 3 rebuilds within an hour");
        }
    }

    /** Returns what follows the last failure. */
    private String failRepeatedly(MemberSupervisor member, int times, EngineException failure)
            throws InterruptedException {
        run(member, () -> events.add(READY));
        for (int i = 0; i < times; i++) {
            assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo(READY);
            member.failureHandler().fatal("the store failed", failure);
        }
        return String.valueOf(events.poll(1, TimeUnit.MINUTES));
    }

    private void run(MemberSupervisor member, Runnable onReady) {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try {
                        member.run(_ -> {}, onReady);
                    } catch (StartupException | InterruptedException ended) {
                        events.add(ended.toString());
                    }
                });
    }

    private MemberSupervisor start(int index, String cluster) throws StartupException {
        List<String> flags =
                List.of(
                        "--name=m" + index,
                        "--data-dir=" + folder.resolve("m" + index),
                        "--listen-client-urls=" + url(2 + index),
                        "--advertise-client-urls=" + url(2 + index),
                        "--listen-peer-urls=" + url(index),
                        "--initial-advertise-peer-urls=" + url(index),
                        "--initial-cluster=" + cluster,
                        "--heartbeat-interval=30",
                        "--election-timeout=300");
        return new MemberSupervisor(
                ConfigLoader.load(Flags.read(flags, Map.of())),
                MemoryBudget.ofJvm(),
                (reason, _) -> events.add(reason));
    }

    private String url(int index) {
        return "http://127.0.0.1:" + ports.get(index);
    }
}

package io.jangada.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.server.metrics.PrometheusWriter;
import io.jangada.server.support.FakeCallContext;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

final class AuditLogTest {
    /** More lines than any queue of these tests holds. */
    private static final int FLOOD = 20_000;

    private static final class Disk implements AuditOutput {
        final List<JsonObject> lines = Collections.synchronizedList(new ArrayList<>());
        volatile CompletableFuture<Boolean> unblocked = CompletableFuture.completedFuture(true);
        volatile boolean full;

        @Override
        public void append(byte[] bytes) throws IOException {
            unblocked.join();
            if (full) {
                throw new IOException("No space left on device");
            }
            new String(bytes, StandardCharsets.UTF_8)
                    .lines()
                    .forEach(line -> lines.add(JsonParser.parseString(line).getAsJsonObject()));
        }

        @Override
        public void close() {}

        List<JsonObject> of(String kind) {
            return List.copyOf(lines).stream()
                    .filter(line -> line.get("kind").getAsString().equals(kind))
                    .toList();
        }

        long marked(String lane) {
            return of("lost").stream().mapToLong(line -> line.get(lane).getAsLong()).sum();
        }
    }

    private final Disk disk = new Disk();
    private final MemoryAccount account = new MemoryAccount(16 << 20, "", System::nanoTime);
    private final AuditLog log = AuditLog.start(disk, true, account);

    @AfterEach
    void stop() {
        disk.unblocked.complete(true);
        log.close();
    }

    private void add(AuditQueue.Lane lane, int count) {
        for (int i = 0; i < count; i++) {
            long number = i;
            log.add(lane, () -> new AuditLine(lane.label()).add("number", number));
        }
    }

    private String metrics() {
        PrometheusWriter out = new PrometheusWriter();
        log.write(out);
        return out.toString();
    }

    private void assertEveryChangeIsWrittenOrMarked() {
        Await.until(() -> disk.of("changes").size() + disk.marked("changes") == FLOOD);
        assertThat(disk.marked("changes")).isPositive();
        assertThat(metrics())
                .contains(
                        "jangada_audit_lost_lines_total{kind=\"changes\"} "
                                + disk.marked("changes")
                                + "\n");
        assertThat(disk.of("changes").stream().map(line -> line.get("number").getAsInt()).toList())
                .isEqualTo(IntStream.range(0, disk.of("changes").size()).boxed().toList());
    }

    @Test
    void blockedDiskDelaysNoCallerAndItsLossesAreMarked() {
        disk.unblocked = new CompletableFuture<>();
        add(AuditQueue.Lane.CHANGES, FLOOD);
        assertThat(disk.lines).isEmpty();
        disk.unblocked.complete(true);
        assertEveryChangeIsWrittenOrMarked();
    }

    @Test
    void fullDiskKeepsTheQueueAndRecoversByItself() {
        disk.full = true;
        add(AuditQueue.Lane.CHANGES, FLOOD);
        Await.until(() -> metrics().contains("jangada_audit_failing 1"));
        disk.full = false;
        assertEveryChangeIsWrittenOrMarked();
        Await.until(() -> metrics().contains("jangada_audit_failing 0"));
    }

    @Test
    void refusalsAndReadsLeaveRoomForChanges() {
        disk.unblocked = new CompletableFuture<>();
        add(AuditQueue.Lane.REFUSALS, FLOOD);
        add(AuditQueue.Lane.READS, FLOOD);
        add(AuditQueue.Lane.CHANGES, 2000);
        disk.unblocked.complete(true);
        log.close();
        assertThat(disk.of("changes")).hasSize(2000);
        assertThat(disk.of("refusals").size() + disk.marked("refusals")).isEqualTo(FLOOD);
        assertThat(disk.of("reads").size() + disk.marked("reads")).isEqualTo(FLOOD);
    }

    @Test
    void refusalsHaveARateEvenOnAFastDisk() {
        AtomicLong now = new AtomicLong();
        AuditQueue queue = new AuditQueue(1L << 30, now::get);
        Runnable flood =
                () ->
                        IntStream.range(0, 1000)
                                .forEach(
                                        _ -> queue.offer(AuditQueue.Lane.REFUSALS, new byte[1024]));
        flood.run();
        assertThat(queue.size()).isEqualTo(256);
        now.addAndGet(TimeUnit.SECONDS.toNanos(2));
        flood.run();
        assertThat(queue.size()).isEqualTo(256 + 32);
    }

    @Test
    void stopWaitsForTheLineOfAnOpenCallAndReleasesTheMemory() {
        assertThat(account.usedBytes(MemoryKind.STREAMS)).isGreaterThanOrEqualTo(512 << 10);
        CallAudit call =
                new CallAudit(log, () -> false, new FakeCallContext(), KVGrpc.getPutMethod());
        Thread closer = Thread.ofPlatform().start(log::close);
        Await.until(() -> closer.getState() == Thread.State.TIMED_WAITING || !closer.isAlive());
        add(AuditQueue.Lane.CHANGES, 100);
        call.finish(Status.CANCELLED);
        Await.until(() -> !closer.isAlive());
        assertThat(disk.of("changes")).hasSize(100);
        assertThat(account.usedBytes(MemoryKind.STREAMS)).isZero();
    }
}

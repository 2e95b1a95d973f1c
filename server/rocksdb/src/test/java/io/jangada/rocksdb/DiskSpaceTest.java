package io.jangada.rocksdb;

import static io.jangada.rocksdb.Records.contents;
import static io.jangada.rocksdb.Records.copy;
import static io.jangada.rocksdb.Records.put;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.Checkpoint;
import io.jangada.kv.engine.CheckpointImport;
import io.jangada.kv.engine.StorageEngine;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** An engine directory whose free space the caller sets. */
final class DiskSpaceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration MOMENT = Duration.ofMillis(200);

    private final AtomicLong usableBytes = new AtomicLong(Long.MAX_VALUE);

    private volatile long heldBytes;

    @TempDir Path root = Path.of("");
    RocksDbDirectory directory;
    StorageEngine engine;

    @BeforeEach
    void activateEngine() {
        directory =
                new RocksDbDirectory(root, RocksDbDirectory.MEMORY_BYTES_MIN, false, this::measure);
        engine = directory.create();
        put(engine, "key", "value");
        directory.activate(engine);
    }

    /** While {@link #heldBytes} is set, a deleted file of the reserve becomes free space. */
    private long measure() {
        return heldBytes == 0 ? usableBytes.get() : heldBytes - new FlushReserve(root).bytes();
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @Test
    void reportsFullDiskWhileThereIsStillRoomForAFlush() {
        usableBytes.set(directory.headroomBytes() - 1);
        put(engine, "large", "x".repeat(1 << 20));
        assertThat(engine.isDiskFull()).isTrue();
        assertThat(engine.flush()).succeedsWithin(TIMEOUT);

        usableBytes.set(directory.headroomBytes());
        assertThat(engine.flush()).succeedsWithin(TIMEOUT);
        assertThat(engine.isDiskFull()).as("it does not flap at the limit").isTrue();

        usableBytes.set(Long.MAX_VALUE);
        assertThat(engine.flush()).succeedsWithin(TIMEOUT);
        assertThat(engine.isDiskFull()).isFalse();
    }

    @Test
    void flushWaitsForRoomWhileWritesContinue() {
        usableBytes.set(0);
        put(engine, "before", "1");
        CompletableFuture<Void> flush = engine.flush();
        assertThat(flush).failsWithin(MOMENT);
        put(engine, "during", "2");

        usableBytes.set(Long.MAX_VALUE);
        assertThat(flush).succeedsWithin(TIMEOUT);
        directory.close();
        assertThat(contents(requireNonNull(directory.open()))).contains("KEYS before=1");
    }

    @Test
    void flushUsesTheReserveWhenAnotherProgramHasTakenTheLastByte() {
        directory.close();
        new DiskSpace(root, 1 << 20, usableBytes::get).reserveFor(1 << 20);
        long reserved = new FlushReserve(root).bytes();
        heldBytes = reserved;
        directory =
                new RocksDbDirectory(root, RocksDbDirectory.MEMORY_BYTES_MIN, false, this::measure);
        engine = requireNonNull(directory.open());
        put(engine, "key", "other");
        assertThat(measure()).as("a write leaves the reserve alone").isZero();

        assertThat(engine.flush()).succeedsWithin(TIMEOUT);

        assertThat(measure()).as("only what the flush needs").isEqualTo(FlushReserve.FILE_BYTES);
        assertThat(engine.isDiskFull()).isTrue();
        assertThat(engine.tryMakeRoom()).isTrue();
    }

    @Test
    void reserveDoesNotGrowWhileSpaceIsLow(@TempDir Path other) {
        DiskSpace space = new DiskSpace(other, 1 << 20, usableBytes::get);
        usableBytes.set(space.headroomBytes() + DiskSpace.LOW_BYTES - 1);
        space.reserveFor(0);
        assertThat(other).isEmptyDirectory();

        usableBytes.incrementAndGet();
        space.reserveFor(0);
        assertThat(new FlushReserve(other).bytes()).isEqualTo(DiskSpace.MARGIN_BYTES);
    }

    @Test
    void importWaitsForRoom() {
        Checkpoint checkpoint = engine.checkpoint();
        CheckpointImport target = directory.startImport();
        usableBytes.set(0);
        CompletableFuture<Void> copied = copyAsync(checkpoint, target);
        assertThat(copied).failsWithin(MOMENT);

        usableBytes.set(Long.MAX_VALUE);
        assertThat(copied).succeedsWithin(TIMEOUT);
        assertThat(contents(target.finish())).containsExactly("KEYS key=value");
    }

    @Test
    void closeEndsTheWaits() {
        Checkpoint checkpoint = engine.checkpoint();
        CheckpointImport target = directory.startImport();
        usableBytes.set(0);
        var waits =
                CompletableFuture.allOf(
                        engine.flush(),
                        copyAsync(checkpoint, target),
                        CompletableFuture.runAsync(directory::create, DiskSpaceTest::startThread));
        assertThat(waits).failsWithin(MOMENT);

        directory.close();
        assertThat(waits)
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("is closed");
    }

    @Test
    void startOnFullDiskUsesTheReserveAndRenewsItLater() {
        Path reserve = root.resolve(DiskSpace.RESERVE_FILE);
        assertThat(reserve).hasSize(DiskSpace.RESERVE_BYTES);
        directory.close();
        usableBytes.set(0);
        StorageEngine reopened = requireNonNull(directory.open());
        assertThat(reserve).doesNotExist();
        assertThat(reopened.isDiskFull()).isTrue();

        usableBytes.set(Long.MAX_VALUE);
        assertThat(reopened.flush()).succeedsWithin(TIMEOUT);
        assertThat(reserve).hasSize(DiskSpace.RESERVE_BYTES);
    }

    private static CompletableFuture<Void> copyAsync(Checkpoint source, CheckpointImport target) {
        return CompletableFuture.runAsync(
                () -> copy(source, source.size(), 4096, target), DiskSpaceTest::startThread);
    }

    private static void startThread(Runnable task) {
        Thread.ofPlatform().daemon().start(task);
    }
}

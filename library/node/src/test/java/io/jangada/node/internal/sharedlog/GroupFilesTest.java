package io.jangada.node.internal.sharedlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.internal.thread.AgentRunner;
import io.jangada.node.internal.thread.Placement;
import io.jangada.node.internal.thread.Scheduler;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class GroupFilesTest {
    @Test
    void closesTheLeastRecentlyUsedFileAfterItsUse(@TempDir Path root) throws IOException {
        GroupFiles cache = new GroupFiles(1);
        GroupFiles.Handle first = cache.acquire(Files.createFile(root.resolve("a")));
        GroupFiles.Handle second = cache.acquire(Files.createFile(root.resolve("b")));
        second.close();
        assertThat(first.file.size()).isZero();

        first.close();
        assertThatThrownBy(first.file::size).isInstanceOf(ClosedChannelException.class);
        assertThat(second.file.size()).isZero();
        cache.evict(root);
        assertThatThrownBy(second.file::size).isInstanceOf(ClosedChannelException.class);
    }

    @Test
    void onlyListedFilesExist(@TempDir Path root) throws IOException {
        try (Disk disk = new GroupFiles(8).open(root)) {
            disk.create("file", 0);
            Files.createDirectory(root.resolve("directory"));

            assertThat(disk.list()).containsExactly("file");
            assertThat(disk.exists("file")).isTrue();
            assertThat(disk.exists("directory")).isFalse();
            assertThat(disk.exists("missing")).isFalse();
        }
    }

    @Test
    void descriptorsFollowTheNames(@TempDir Path root) throws Exception {
        try (Disk disk = new GroupFiles(8).open(root)) {
            disk.lock("test");
            disk.create("a", 8 << 20);
            disk.create("b", 8);
            write(disk, "a", 0, 1);
            write(disk, "b", 0, 2);
            disk.rename("a", "b");

            assertThat(disk.list()).containsExactly("b");
            assertThat(disk.size("b")).isEqualTo(8 << 20);
            assertThat(read(disk, "b", 0)).isOne();
            assertThatThrownBy(() -> disk.size("a")).isInstanceOf(NoSuchFileException.class);
            disk.create("b", 8);
            assertThat(read(disk, "b", 0)).isZero();
            disk.delete("b");
            assertThatThrownBy(() -> disk.size("b")).isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void replicasWriteReadAndReopenBesideCheckpoints(@TempDir Path root) throws Exception {
        GroupFiles files = new GroupFiles(2);
        SharedLog.Directories directories = key -> files.open(root.resolve("replica-" + key));
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        AgentRunner threads =
                new Scheduler(Placement.DEDICATED)
                        .newRunner("test", (_, cause) -> failures.add(cause), null);
        try (Disk catalog = files.open(root.resolve("catalog"));
                SharedLog log =
                        SharedLog.open(
                                FileDisk.open(root.resolve("log")),
                                catalog,
                                "test",
                                32 << 10,
                                Set.of(),
                                directories,
                                System::nanoTime)) {
            log.start(threads::start);
            try (ExecutorService writers = Executors.newFixedThreadPool(4)) {
                List<Future<List<Long>>> results =
                        Stream.of(1, 2, 3, 4)
                                .map(key -> writers.submit(() -> count(log, directories, key)))
                                .toList();
                for (Future<List<Long>> result : results) {
                    assertThat(result.get()).containsExactly(20L, 40L, 60L);
                }
            } finally {
                threads.stop(Thread.currentThread());
            }
        }
        assertThat(failures).isEmpty();
    }

    /**
     * Increments a number 20 times in each attachment, and returns what the file held after each.
     */
    private static List<Long> count(SharedLog log, SharedLog.Directories directories, long key)
            throws Exception {
        List<Long> stored = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            try (Disk disk = log.attach(key, directories.open(key))) {
                if (round == 0) {
                    disk.create("count", 8192);
                }
                for (int i = 0; i < 20; i++) {
                    write(disk, "count", 4096, read(disk, "count", 4096) + 1);
                }
            }
            try (Disk disk = directories.open(key)) {
                stored.add(read(disk, "count", 4096));
            }
        }
        return stored;
    }

    private static void write(Disk disk, String file, long position, long value) throws Exception {
        CompletableFuture<String> done = new CompletableFuture<>();
        Disk.Piece piece = new Disk.Piece(position, ByteBuffer.allocate(8).putLong(0, value));
        disk.submit(
                new Disk.Operation.Write(file, List.of(piece)),
                failure -> done.complete(Objects.toString(failure, "ok")));
        assertThat(done.get(2, TimeUnit.MINUTES)).isEqualTo("ok");
    }

    private static long read(Disk disk, String file, long position) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(8);
        disk.readUncached(file, position, bytes);
        return bytes.getLong(0);
    }

    @Test
    void readSeesLoggedWritesBeyondTheEndOfTheFileWithoutWritingThem(@TempDir Path root)
            throws Exception {
        try (Disk disk = new GroupFiles(2).open(root)) {
            disk.create("count", 8);
            ReplicaWrites writes = new ReplicaWrites(1, disk);
            Disk.Piece piece = new Disk.Piece(16, ByteBuffer.allocate(8).putLong(0, 7));
            writes.acknowledge(
                    RedoRecord.of(1, new Disk.Operation.Write("count", List.of(piece))),
                    "count",
                    1);
            ByteBuffer target = ByteBuffer.allocate(40).putLong(-1).putLong(16, -1);
            FileOverlay overlay = writes.overlayOf("count");
            disk.read("count", 0, target);

            assertThat(overlay.apply(0, target, 8)).isEqualTo(24);
            assertThat(target.flip().asLongBuffer())
                    .isEqualTo(LongBuffer.wrap(new long[] {-1, 0, 0, 7}));
            assertThat(disk.size("count")).isEqualTo(8);
        }
    }
}

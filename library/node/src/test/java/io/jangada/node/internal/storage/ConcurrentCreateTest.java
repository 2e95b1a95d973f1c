package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.storage.FileDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Members that start together on one host may share parent directories that do not exist yet. */
class ConcurrentCreateTest {
    private static final int MEMBERS = 4;

    @Test
    void toleratesParentThatAnotherMemberCreates(@TempDir Path root) throws Exception {
        Path parent = root.resolve("data/".repeat(30));
        CyclicBarrier start = new CyclicBarrier(MEMBERS);
        List<Future<Path>> created = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(MEMBERS)) {
            for (int member = 0; member < MEMBERS; member++) {
                Path directory = parent.resolve("member-" + member);
                created.add(
                        threads.submit(() -> {
                            start.await();
                            FileDisk.create(directory);
                            return directory;
                        }));
            }
        }
        for (Future<Path> directory : created) {
            assertThat(directory.get()).isDirectory();
        }
    }
}

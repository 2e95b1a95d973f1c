package io.jangada.backup.archive.spool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.archive.timeline.Change;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

final class ChangeSpoolTest {
    @TempDir private Path folder;
    private long millis = 1_000_000;

    private ChangeSpool open(long clusterId, long storedIndex) {
        return new ChangeSpool(
                new SpoolDirectory(folder.resolve("spool")),
                clusterId,
                1 << 20,
                storedIndex,
                () -> Instant.ofEpochMilli(millis));
    }

    private static void apply(ChangeSpool spool, long first, long last) {
        for (long index = first; index <= last; index++) {
            spool.append(index, index, Bytes.utf8("command"));
            spool.commit(index, index);
        }
    }

    private static List<Long> read(ChangeSpool spool, long after) throws IOException {
        List<Long> indexes = new ArrayList<>();
        try (SpoolCursor cursor = spool.readAfter(after)) {
            for (Change change = cursor.next(); change != null; change = cursor.next()) {
                indexes.add(change.moment().index());
            }
        }
        return indexes;
    }

    @Test
    void replayFillsInATornEnd() throws IOException {
        try (ChangeSpool spool = open(1, 0)) {
            apply(spool, 1, 4);
        }
        Path file = folder.resolve("spool").resolve(Timeline.padded(0));
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 3));

        try (ChangeSpool spool = open(1, 2)) {
            apply(spool, 3, 5);
            assertThat(read(spool, 0)).containsExactly(1L, 2L, 3L, 4L, 5L);
        }
    }

    @Test
    void changesBeyondTheStoreCountOnlyOnceTheyAreAppliedAgain() throws IOException {
        try (ChangeSpool spool = open(1, 0)) {
            apply(spool, 1, 5);
        }
        millis += 60_000;
        try (ChangeSpool spool = open(1, 2)) {
            assertThat(read(spool, 0)).containsExactly(1L, 2L);
            apply(spool, 3, 3);
            try (SpoolCursor cursor = spool.readAfter(2)) {
                assertThat(requireNonNull(cursor.next()).moment().timeMillis())
                        .isEqualTo(millis - 60_000);
            }
            spool.append(4, 4, Bytes.utf8("another command"));
            spool.commit(4, 4);
            try (SpoolCursor cursor = spool.readAfter(3)) {
                assertThat(requireNonNull(cursor.next()).command())
                        .isEqualTo(Bytes.utf8("another command"));
                assertThat(cursor.next()).isNull();
            }
        }
    }

    @Test
    void dropsFilesThatEndBeforeTheStoreOrBelongToAnotherCluster() throws IOException {
        try (ChangeSpool spool = open(1, 0)) {
            apply(spool, 1, 4);
        }
        try (ChangeSpool spool = open(1, 5)) {
            apply(spool, 6, 6);
            assertThat(read(spool, 5)).containsExactly(6L);
            assertThatIOException().isThrownBy(() -> read(spool, 4));
        }
        try (ChangeSpool spool = open(2, 6)) {
            assertThatIOException().isThrownBy(() -> read(spool, 5));
        }
    }

    @Test
    void unwritableDiskStopsNothingAndIsTriedAgain() throws IOException {
        Path obstacle = Files.createFile(folder.resolve("spool"));
        try (ChangeSpool spool = open(1, 0)) {
            apply(spool, 1, 2);
            Files.delete(obstacle);
            apply(spool, 3, 3);
            millis += 10_000;
            apply(spool, 4, 5);

            assertThat(read(spool, 3)).containsExactly(4L, 5L);
            assertThatIOException().isThrownBy(() -> read(spool, 2));
        }
    }
}

package io.jangada.backup.archive.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.archive.targets.DirectoryTarget;
import io.jangada.backup.archive.targets.MountGuard;
import io.jangada.backup.archive.targets.TargetRetries;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

final class ChangeListingTest {
    @Test
    void smallWindowGivesEveryFileOnceAndInOrder(@TempDir Path folder) throws IOException {
        Random random = new Random(1);
        List<ChangeFile> files = new ArrayList<>();
        for (int after = 0; after < 60; after++) {
            var file =
                    new ChangeFile(
                            after / 10 + random.nextInt(3), after, new Moment(after + 2, 1, 1), 1);
            Files.createDirectories(folder.resolve(ChangeFile.folderPath(file.folder())));
            Files.createFile(folder.resolve(file.path()));
            files.add(file);
        }
        Timeline timeline =
                new Timeline(
                        new DirectoryTarget(
                                folder, null, MountGuard::findMountPoint, TargetRetries.NONE),
                        "",
                        "");

        for (int window : List.of(1, 7, 60)) {
            ChangeListing listing = new ChangeListing(timeline, 0, 0, window);
            for (ChangeFile file : files) {
                assertThat(listing.next()).isEqualTo(file);
            }
            assertThat(listing.next()).isNull();
            assertThat(listing.next()).isNull();
        }
    }
}

package io.jangada.backup.archive.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.backup.archive.BackupTargets;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

final class DirectoryTargetTest {
    @TempDir private Path folder;

    @Test
    void fileAppearsOnlyWhenCompleteAndOnlyForItsOwner() throws IOException {
        BackupTarget target =
                new DirectoryTarget(folder, null, MountGuard::findMountPoint, TargetRetries.NONE);
        Path file = folder.resolve("a/b/c");
        assertThatIOException()
                .isThrownBy(() ->
                        target.write(
                                "a/b/c",
                                2,
                                _ -> {
                                    throw new IOException("aborted");
                                }));
        assertThat(folder.resolve(".partial")).isEmptyDirectory();

        target.write(
                "a/b/c",
                1,
                out -> {
                    out.write('x');
                    out.flush();
                    assertThat(file).doesNotExist();
                });

        assertThat(file).hasContent("x");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        target.delete("a/b/c");
        assertThat(folder.resolve("a")).isEmptyDirectory();
    }

    @Test
    void leavesRoomOnTheMembersOwnDisk() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        BackupTarget target =
                new DirectoryTarget(
                        folder.resolve("backup"),
                        data,
                        MountGuard::findMountPoint,
                        TargetRetries.NONE);
        long bytes = folder.toFile().getUsableSpace() - DirectoryTarget.MEMBER_RESERVE_BYTES / 8;

        assertThatIOException()
                .isThrownBy(() -> target.write("a/b", bytes, _ -> {}))
                .withMessageContaining("1024 MiB must stay free");
    }

    @Test
    void writesNothingWhileItsFileSystemIsNotMounted() throws IOException {
        Path data = Files.createDirectories(folder.resolve("data/member")).resolve("..");
        Path mountPoint = Files.createDirectory(folder.resolve("mnt"));
        Path root = mountPoint.resolve("backup");
        new DirectoryTarget(root, data, _ -> mountPoint, TargetRetries.NONE).list("", _ -> {});

        BackupTarget unmounted = new DirectoryTarget(root, data, _ -> folder, TargetRetries.NONE);
        assertThatIOException()
                .isThrownBy(() -> unmounted.write("a/b", 0, _ -> {}))
                .withMessageContaining(mountPoint + " is no longer mounted");
        assertThatIOException().isThrownBy(() -> unmounted.list("", _ -> {}));
        assertThat(mountPoint).isEmptyDirectory();

        Files.delete(data.resolve("member/backup-mount"));
        unmounted.list("", _ -> {});
    }

    @Test
    void findsTheMountPointOfAPathThatDoesNotExistYet() throws IOException {
        assertThat(MountGuard.findMountPoint(Path.of("/dev/absent/backup")))
                .isEqualTo(Path.of("/dev"));
    }

    @Test
    void refusesAPlaceInTheDataDirectory() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        new DirectoryTarget(
                                folder.resolve("x/../data/backup"),
                                folder.resolve("data"),
                                MountGuard::findMountPoint,
                                TargetRetries.NONE))
                .withMessageContaining("inside the data directory");
    }

    @Test
    void discardsOnlyOldPartialFiles() throws IOException {
        Path partials = Files.createDirectory(folder.resolve(".partial"));
        Path fresh = Files.createFile(partials.resolve("fresh"));
        Path old =
                Files.setLastModifiedTime(
                        Files.createFile(partials.resolve("old")), FileTime.fromMillis(1000));

        new DirectoryTarget(folder, null, MountGuard::findMountPoint, TargetRetries.NONE)
                .discardAbandonedWrites();

        assertThat(fresh).exists();
        assertThat(old).doesNotExist();
    }

    /** A link to itself fails with the same exception as a stale handle of NFS. */
    @Test
    void readsAndListsAfterATransientError() throws IOException {
        Path root = folder.resolve("root");
        Path real = Files.createDirectory(folder.resolve("real"));
        Files.writeString(real.resolve("file"), "text");
        Files.createSymbolicLink(root, root);
        BackupTarget target =
                BackupTargets.openForTool(
                        root.toString(),
                        BackupKeys.NONE,
                        _ ->
                                assertThat(
                                                root.toFile().delete()
                                                        && real.toFile().renameTo(root.toFile()))
                                        .isTrue());
        try (InputStream in = target.read("file")) {
            assertThat(in).hasContent("text");
        }

        Files.move(root, real);
        Files.createSymbolicLink(root, root);
        List<String> names = new ArrayList<>();
        target.list("", names::add);
        assertThat(names).containsExactly("file");
    }
}

package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.Strace;
import io.jangada.e2e.support.TestProcess;
import io.jangada.node.internal.sharedlog.GroupFiles;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A member survives {@link Disk.NoSpace} while it writes a new file, and stops on any other error.
 * So both real disks must tell the two apart, from the open to the rename.
 */
final class NoSpaceErrorIT {
    private static final String FILE = "file";

    @ParameterizedTest
    @CsvSource({
        "openat, ENOSPC, true",
        "openat, EDQUOT, true",
        "openat, EIO, false",
        "pwrite64, ENOSPC, true",
        "ftruncate, ENOSPC, true",
        "'fsync,fdatasync', ENOSPC, true",
        "'/^rename', ENOSPC, true"
    })
    void tellsAFullDiskFromAFailedOne(
            String calls, String error, boolean full, @TempDir Path temporary) throws IOException {
        Strace.require();
        Path directory = temporary.toRealPath();
        List<String> command = new ArrayList<>(List.of("strace", "-f", "--seccomp-bpf"));
        command.addAll(List.of("-o", directory.resolve("trace").toString()));
        command.addAll(List.of("-P", directory.resolve(FILE).toString()));
        command.addAll(
                List.of("-e", "trace=" + calls, "-e", "inject=" + calls + ":error=" + error));
        command.add(ProcessHandle.current().info().command().orElseThrow());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(WritingProcess.class.getName(), directory.toString()));

        assertThat(TestProcess.run(directory, command).out())
                .contains("DirectoryDisk is full: " + full, "SparseDirectory is full: " + full);
    }

    /** Writes a file through each disk, and prints a line for each that fails. */
    static final class WritingProcess {
        private WritingProcess() {}

        @SuppressWarnings("SystemOut")
        public static void main(String[] arguments) throws IOException {
            Path directory = Path.of(arguments[0]);
            for (Disk disk : List.of(FileDisk.open(directory), new GroupFiles(1).open(directory))) {
                try (disk) {
                    disk.create(FILE, 0);
                    disk.write(FILE, 0, ByteBuffer.allocate(2));
                    disk.truncate(FILE, 1);
                    disk.force(FILE);
                    disk.rename(FILE, "renamed");
                } catch (IOException failure) {
                    boolean full = failure instanceof Disk.NoSpace;
                    System.out.println(disk.getClass().getSimpleName() + " is full: " + full);
                }
            }
        }
    }
}

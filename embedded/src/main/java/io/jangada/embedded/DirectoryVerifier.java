package io.jangada.embedded;

import io.jangada.embedded.internal.LibraryDirectory;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.StateMachine;
import io.jangada.node.StorageReader;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Finding;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Inspection;
import io.jangada.node.storage.ReadOnlyDisk;
import io.jangada.raft.Bytes;
import io.jangada.transport.IncarnationFile;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Reads a stopped member's directory as a start would, without changing it. */
final class DirectoryVerifier {
    private DirectoryVerifier() {}

    static DirectoryReport verify(
            Path directory, @Nullable StateMachine<?> machine, BlockingCall call)
            throws IOException {
        Disk disk = openReadOnly(directory, call);
        Closeable lock =
                machine instanceof DurableStateMachine
                        ? () -> call.release(disk::close)
                        : disk::close;
        try (lock) {
            List<Finding> findings = new ArrayList<>();
            ClusterRecord record = null;
            try {
                record = new LibraryDirectory(directory).readRecord();
            } catch (IOException unusable) {
                findings.add(refusal(unusable));
            }
            DurableStateMachine<?> durable =
                    machine instanceof DurableStateMachine<?> own ? own : null;
            Inspection storage =
                    inspect(
                            disk,
                            record,
                            durable == null
                                    ? null
                                    : () ->
                                            call.callMachine(
                                                    "DurableStateMachine.open", durable::open));
            storage.findings().forEach(finding -> findings.add(reword(finding)));
            try {
                IncarnationFile.open(directory.resolve(DataDirectory.PEERS));
            } catch (IOException damaged) {
                findings.add(
                        new Finding(
                                Finding.Effect.IGNORED,
                                DataDirectory.PEERS + ": " + damaged.getMessage()));
            }
            StorageReader reader = new StorageReader(disk, storage);
            reader.checkBoots(finding -> findings.add(reword(finding)));
            // A snapshot would replace the data of a durable machine.
            boolean loaded =
                    machine != null
                            && durable == null
                            && reader.readNewestSnapshot(
                                    call.restorer(machine::restorer), findings::add);
            call.throwIfAborted(); // The reader turns any exception into a finding.

            return new DirectoryReport(directory, record, storage, loaded, findings);
        }
    }

    static Bytes readCommand(Path directory, long index, BlockingCall call) throws IOException {
        try (Disk disk = openReadOnly(directory, call)) {
            Inspection storage = inspect(disk, new LibraryDirectory(directory).readRecord());
            return new StorageReader(disk, storage).readCommand(index);
        }
    }

    /** Refuses a path that is mistyped, so that no caller creates or reports an empty member. */
    static Disk openReadOnly(Path directory, BlockingCall call) throws IOException {
        if (Files.isRegularFile(Arguments.requireNonNull("directory", directory))) {
            throw new IOException(
                    directory + " is a file, not a data directory; verifyBackup checks a backup");
        }
        Path member = directory.resolve(DataDirectory.MEMBER);
        if (!Files.isDirectory(member)) {
            new LibraryDirectory(directory).requireNoUnfinishedRestore();
            throw new IOException(
                    "%s is not the data directory of a RaftNode: it has no subdirectory \"%s\""
                            .formatted(directory, DataDirectory.MEMBER));
        }
        return ReadOnlyDisk.open(member, (file, bytes) -> call.throwIfAborted());
    }

    static Inspection inspect(Disk disk, @Nullable ClusterRecord record) throws IOException {
        return inspect(disk, record, null);
    }

    private static Inspection inspect(
            Disk disk, @Nullable ClusterRecord record, @Nullable Supplier<Position> openMachine)
            throws IOException {
        Identity expected = record == null ? null : record.expectedIdentity();
        boolean alone = record != null && record.isOnlyMember();
        try {
            return openMachine == null
                    ? Inspection.of(disk, expected, alone)
                    : Inspection.of(disk, expected, alone, openMachine);
        } catch (Disk.InUse running) {
            throw new IOException(running.getMessage() + "; stop the member first", running);
        } catch (OverlappingFileLockException reading) {
            throw new IOException("another thread is reading the directory", reading);
        }
    }

    private static Finding reword(Finding finding) {
        return new Finding(finding.effect(), LibraryDirectory.reword(finding.what()));
    }

    private static Finding refusal(IOException cause) {
        return new Finding(Finding.Effect.REFUSED, String.valueOf(cause.getMessage()));
    }
}

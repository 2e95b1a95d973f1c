package io.jangada.embedded;

import io.jangada.embedded.internal.backup.BackupReader;
import io.jangada.embedded.internal.backup.InvalidBackupException;
import io.jangada.embedded.internal.backup.NodeBackupDecoder;
import io.jangada.embedded.internal.offline.ReportText;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.node.storage.Finding;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The result of {@link OfflineTools#verifyBackup}. {@link #toString} gives a readable report. */
public final class BackupReport {
    private final Path file;
    private final @Nullable BackupInfo info;
    private final @Nullable String problem;

    private BackupReport(Path file, @Nullable BackupInfo info, @Nullable String problem) {
        this.file = file;
        this.info = info;
        this.problem = problem;
    }

    /** Checks all checksums of {@code file}. */
    static BackupReport of(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(
                    "backup " + file + (Files.exists(file) ? " is not a file" : " does not exist"));
        }
        try (var reader = BackupReader.open(file, new NodeBackupDecoder())) {
            return new BackupReport(file, new BackupInfo(reader.finish(true)), null);
        } catch (InvalidBackupException invalid) {
            return new BackupReport(file, null, invalid.getMessage());
        }
    }

    /** Loads a sound backup into {@code machine}, and returns the report that includes this. */
    BackupReport loadInto(StateMachine<?> machine, BlockingCall call) throws IOException {
        if (info == null || !isSound()) {
            return this;
        }
        if (machine instanceof DurableStateMachine<?> durable
                && call.callMachine("DurableStateMachine.open", durable::open).index() > 0) {
            throw new IllegalArgumentException(
                    "machine holds a member's data, which the backup would replace; pass one with"
                            + " empty storage");
        }
        try (var reader = BackupReader.open(file, new NodeBackupDecoder())) {

            Loader loader =
                    call.restorer(() ->
                            machine instanceof DurableStateMachine<?> durable
                                    ? durable.restorer(info.clusterVersion())
                                    : machine.restorer());
            for (Bytes piece = reader.next(); piece != null; piece = reader.next()) {
                loader.take(piece);
            }
            reader.finish(true);
            loader.end();
            return this;
        } catch (RuntimeException thrown) {
            call.throwIfAborted();
            return new BackupReport(
                    file,
                    info,
                    "%s cannot load the state: %s".formatted(machine.getClass().getName(), thrown));
        }
    }

    /** Returns the backup's description, or throws what is wrong with it. */
    BackupInfo requireSound() throws IOException {
        if (info == null || problem != null) {
            throw new IOException("backup " + file + " cannot be restored: " + problem);
        }
        return info;
    }

    /** Returns whether there are no findings. */
    public boolean isSound() {
        return problem == null;
    }

    /** Returns the reasons for which a restore would refuse the file. */
    public List<Finding> findings() {
        return problem == null ? List.of() : List.of(new Finding(Finding.Effect.REFUSED, problem));
    }

    /** Returns the backup's description, unless the file is damaged or is not a backup. */
    public Optional<BackupInfo> info() {
        return Optional.ofNullable(info);
    }

    @Override
    public String toString() {
        ReportText text = new ReportText(file);
        if (info != null) {
            text.add("contents", info);
            text.add("sha256", info.sha256());
        }
        if (problem != null) {
            text.add("DAMAGED", problem);
        }
        return text.finish(isSound());
    }
}

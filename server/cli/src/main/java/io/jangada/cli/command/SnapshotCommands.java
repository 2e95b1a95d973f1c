package io.jangada.cli.command;

import io.jangada.api.internal.ByteSize;
import io.jangada.api.internal.ProgressLine;
import io.jangada.api.jangadapb.StandbyFenceRequest;
import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.BackupFormat;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.UnaryCaller;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;

/**
 * Runs {@code snapshot save}. The file appears complete or not at all: the snapshot is written to a
 * temporary file, verified against its checksum, fsynced, and then renamed.
 */
public record SnapshotCommands(Client client, GlobalFlags settings, CommandConsole console) {

    private static final long FENCE_ID = 0xe7cd_0001L;

    /** Validates the arguments before any request is sent, and returns the target file. */
    public static Path parseTargetFile(CommandFlags flags, GlobalFlags settings) {
        String text = flags.onlyArgument("snapshot save expects one argument");
        if (settings.endpoints().size() != 1) {
            throw new CommandException(
                    "snapshot must be requested to one selected node, not multiple ["
                            + String.join(" ", settings.endpoints())
                            + "]");
        }
        return Path.of(ByteText.decode(text));
    }

    /** Returns the format that the flags ask for, or null to leave the choice to the server. */
    public static @Nullable BackupFormat parseFormat(CommandFlags flags) {
        String name = flags.text("--backup-format", "");
        return switch (name) {
            case "" -> null;
            case "etcd" -> BackupFormat.ETCD;
            case "jangada" -> BackupFormat.JANGADA;
            default ->
                    throw new CommandException(
                            "--backup-format must be etcd or jangada, was \"" + name + "\"");
        };
    }

    /** Stops the cluster's writes. The fixed ID lets the command be repeated. */
    public void fence() {
        var request = StandbyFenceRequest.newBuilder().setAction(StandbyFenceRequest.Action.RAISE);
        // The successor is no valid endpoint, so that a forced promotion connects to nothing.
        request.setId(FENCE_ID).setSuccessor("(etcd)");
        new UnaryCaller(client).call(StandbyGrpc.getFenceMethod(), request.build());
        console.out(
                "The cluster is fenced; to undo that, run \"jangada standby promote --force\"\n");
    }

    /**
     * @param local whether the backup may lack acknowledged writes
     */
    public void save(Path file, @Nullable BackupFormat format, boolean local) {
        String version = write(file, settings.endpoints().getFirst(), format, local);
        console.out("Snapshot saved at " + ByteText.of(file.toString()) + "\n");
        if (!version.isEmpty()) {
            console.out("Server version " + ByteText.of(version) + "\n");
        }
    }

    /** Returns once the file is durable, with the server's storage version if it reports one. */
    String write(Path file, String endpoint, @Nullable BackupFormat format, boolean local) {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        String version;
        try {
            Files.deleteIfExists(part);
            try (ProgressLine progress = ProgressLine.onTerminal(console::err)) {
                version = download(part, endpoint, format, local, progress);
            }
            Files.move(
                    part,
                    file,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            fsyncDirectory(file.toAbsolutePath().getParent());
        } catch (IOException failed) {
            remove(part);
            throw new CommandException(
                    "could not save to " + ByteText.of(file + ": " + reason(failed)));
        } catch (CallException | CommandException failed) {
            remove(part);
            throw failed;
        }
        return version;
    }

    /**
     * Downloads into a file that only its owner can read. Returns the server's storage version, if
     * reported.
     */
    private String download(
            Path part,
            String endpoint,
            @Nullable BackupFormat format,
            boolean local,
            ProgressLine progress)
            throws IOException {
        boolean posix = part.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (posix) {
            Files.createFile(
                    part,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
        Duration limit = settings.commandTimeoutSet() ? settings.commandTimeout() : null;
        progress.show("waiting for " + endpoint);
        try (FileChannel channel =
                FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            SnapshotChecksum checksum = new SnapshotChecksum();
            Client.Backup sink =
                    (blob, remaining) -> {
                        blob.writeTo(Channels.newOutputStream(channel));
                        checksum.add(blob);
                        showProgress(progress, channel.position(), remaining);
                    };
            String version =
                    local
                            ? client.snapshotLocal(endpoint, limit, format, sink)
                            : format == null
                                    ? client.snapshot(endpoint, limit, sink)
                                    : client.snapshot(endpoint, limit, format, sink);
            checksum.verify();
            channel.force(true);
            return version;
        }
    }

    static void showProgress(ProgressLine progress, long done, long remaining) {
        progress.update(() ->
                "saved " + ByteSize.format(done) + " of " + ByteSize.format(done + remaining));
    }

    static void fsyncDirectory(@Nullable Path directory) throws IOException {
        if (directory != null) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    private void remove(Path part) {
        try {
            if (Files.exists(part)) {
                Files.delete(part);
            }
        } catch (IOException failed) {
            console.err("warning: " + ByteText.of(part + " cannot be removed") + "\n");
        }
    }

    /** Describes an I/O error without repeating the file name. */
    static String reason(IOException failed) {
        return switch (failed) {
            case NoSuchFileException ignored -> "no such file or directory";
            case AccessDeniedException ignored -> "permission denied";
            case FileSystemException system when system.getReason() != null -> system.getReason();
            default -> String.valueOf(failed.getMessage());
        };
    }
}

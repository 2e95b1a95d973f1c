package io.jangada.server.cli;

import io.jangada.api.internal.PairStream;
import io.jangada.backup.BackupFile;
import io.jangada.backup.RestoreSource;
import io.jangada.backup.archive.RestorePoint;
import io.jangada.backup.etcdfile.EtcdSnapshotFile.HashCheck;
import io.jangada.database.StoreImage;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.offline.BackupRestorer;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.node.Image;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.DirectoryCopy;
import io.jangada.server.datadir.ScratchDirectory;
import io.jangada.server.datadir.ServerDirectory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.Callable;

/**
 * {@code jangada backup pairs}: writes a key range of a backup or a stopped member to standard
 * output, as a {@link PairStream}. {@code revert} and {@code diff} run it, because the client has
 * no storage code.
 */
@Command(name = "pairs", hidden = true)
final class BackupPairsCommand implements Callable<Integer> {
    @Option(names = "--from", required = true)
    private String from = "";

    /** In hexadecimal, because an argument cannot carry every byte. */
    @Option(names = "--key-hex")
    private String key = "00";

    @Option(names = "--end-hex")
    private String end = "00";

    @Mixin private RestorePointOptions moment = new RestorePointOptions();
    @Mixin private BackupKeyOption keys = new BackupKeyOption();

    @Override
    public Integer call() throws StartupException {
        RestorePoint point = moment.point();
        KeyRange keyRange = KeyRange.of(parseKey(key), parseKey(end));
        // System.out would hide that the client has gone.
        OutputStream out = new FileOutputStream(FileDescriptor.out);
        try {
            if (CopyReader.isDataDirectory(from)) {
                copyFromDirectory(Path.of(from), point, keyRange, out);
            } else if (from.contains("://") || Files.isDirectory(Path.of(from))) {
                copyFromContinuousBackup(point, keyRange, out);
            } else {
                copyFromFile(Path.of(from), point, keyRange, out);
            }
        } catch (IOException | UncheckedIOException failed) {
            throw new StartupException("cannot read " + from, failed);
        }
        return 0;
    }

    private static Key parseKey(String hex) {
        return Key.copyOf(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }

    @SuppressWarnings("SystemOut")
    private void copyFromDirectory(
            Path directory, RestorePoint point, KeyRange keyRange, OutputStream out)
            throws StartupException, IOException {
        if (point instanceof RestorePoint.AtTime) {
            throw new StartupException(
                    "a time needs a continuous backup, but %s is a data directory, which records no times"
                            .formatted(directory));
        }
        try (DirectoryCopy copy =
                        DirectoryCopy.open(
                                directory, SnapshotCommand.temporaryDirectory(Path.of(".")));
                StoreImage snapshot = copy.database().snapshot()) {
            copy.omissions()
                    .forEach(line ->
                            System.err.println("jangada: warning: " + directory + ": " + line));
            ClusterRecord record = new ServerDirectory(directory).readRecord();
            var header =
                    new PairStream.Header(
                            record == null ? 0 : record.clusterId(),
                            revisionAt(point, snapshot.revision(), snapshot.histories()));
            PrefixReader.copy(snapshot, keyRange, header, out);
        }
    }

    private long revisionAt(RestorePoint point, long newest, Histories histories)
            throws StartupException {
        long revision = point instanceof RestorePoint.AtRevision at ? at.revision() : newest;
        if (revision > newest) {
            throw new StartupException(
                    "%s ends at revision %d, before revision %d".formatted(from, newest, revision));
        }
        History gap = histories.gapAt(revision);
        if (gap != null) {
            throw new StartupException(
                    "%s has no revision %d: it jumped from %d to %d"
                            .formatted(from, revision, gap.forkRevision(), gap.firstRevision()));
        }
        return revision;
    }

    private void copyFromContinuousBackup(RestorePoint point, KeyRange keyRange, OutputStream out)
            throws StartupException, IOException {
        try (BackupLocation location = new BackupLocation(from, keys.read());
                ScratchDirectory scratch =
                        ScratchDirectory.in(SnapshotCommand.temporaryDirectory(Path.of(".")))) {
            location.replay(
                    point,
                    scratch,
                    (timeline, store) -> {
                        var header =
                                new PairStream.Header(
                                        timeline.clusterId(), store.moment().revision());
                        PrefixReader.copy(store.snapshot(), keyRange, header, out);
                    });
        }
    }

    private void copyFromFile(Path file, RestorePoint point, KeyRange keyRange, OutputStream out)
            throws StartupException {
        if (point instanceof RestorePoint.AtTime && Files.exists(file)) {
            throw new StartupException(
                    "--to-time needs a continuous backup, but %s is a file, which records no times"
                            .formatted(file));
        }
        Path temporary = SnapshotCommand.temporaryDirectory(BackupRestorer.nearestExisting(file));
        keys.withPlaintext(
                file,
                () -> ScratchDirectory.in(temporary),
                plain -> copyFromPlaintext(plain, temporary, point, keyRange, out));
    }

    private void copyFromPlaintext(
            Path file, Path temporary, RestorePoint point, KeyRange keyRange, OutputStream out)
            throws StartupException {
        try (RestoreSource backup = SnapshotCommand.read(file, HashCheck.IF_PRESENT, temporary)) {
            long revision = revisionAt(point, backup.revision(), backup.histories());
            long clusterId = backup instanceof BackupFile own ? own.header().clusterId() : 0;
            try (Image snapshot = backup.openSnapshot(_ -> {})) {
                PrefixReader.copy(
                        snapshot, keyRange, new PairStream.Header(clusterId, revision), out);
            }
        } catch (IOException failed) {
            throw new StartupException("cannot read " + from, failed);
        }
    }
}

package io.jangada.server.cli;

import io.jangada.api.internal.PairStream;
import io.jangada.backup.BackupFile;
import io.jangada.backup.RestoreSource;
import io.jangada.backup.archive.RestorePoint;
import io.jangada.backup.etcdfile.EtcdSnapshotFile.HashCheck;
import io.jangada.embedded.internal.offline.BackupRestorer;
import io.jangada.kv.Key;
import io.jangada.kv.Span;
import io.jangada.node.Image;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ScratchDirectory;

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
 * {@code jangada backup pairs}: writes the keys under a prefix in a backup to standard output, as a
 * {@link PairStream}. {@code revert --from} runs it, because the client has no storage code.
 */
@Command(name = "pairs", hidden = true)
final class BackupPairsCommand implements Callable<Integer> {
    @Option(names = "--from", required = true)
    private String from = "";

    /** In hexadecimal, because an argument cannot carry every byte. */
    @Option(names = "--prefix-hex")
    private String prefix = "";

    @Mixin private RestorePointOptions moment = new RestorePointOptions();
    @Mixin private BackupKeyOption keys = new BackupKeyOption();

    @Override
    public Integer call() throws StartupException {
        RestorePoint point = moment.point();
        Span span = Span.prefix(Key.copyOf(ByteBuffer.wrap(HexFormat.of().parseHex(prefix))));
        // System.out would hide that the client has gone.
        OutputStream out = new FileOutputStream(FileDescriptor.out);
        try {
            if (from.contains("://") || Files.isDirectory(Path.of(from))) {
                copyFromContinuousBackup(point, span, out);
            } else {
                copyFromFile(Path.of(from), point, span, out);
            }
        } catch (IOException | UncheckedIOException failed) {
            throw new StartupException("cannot read " + from, failed);
        }
        return 0;
    }

    private void copyFromContinuousBackup(RestorePoint point, Span span, OutputStream out)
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
                        PrefixReader.copy(store.snapshot(), span, header, out);
                    });
        }
    }

    private void copyFromFile(Path file, RestorePoint point, Span span, OutputStream out)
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
                plain -> copyFromPlaintext(plain, temporary, point, span, out));
    }

    private void copyFromPlaintext(
            Path file, Path temporary, RestorePoint point, Span span, OutputStream out)
            throws StartupException {
        try (RestoreSource backup = SnapshotCommand.read(file, HashCheck.IF_PRESENT, temporary)) {
            long revision =
                    point instanceof RestorePoint.AtRevision at ? at.revision() : backup.revision();
            if (revision > backup.revision()) {
                throw new StartupException(
                        "%s ends at revision %d, before --to-revision %d"
                                .formatted(from, backup.revision(), revision));
            }
            long clusterId = backup instanceof BackupFile own ? own.header().clusterId() : 0;
            try (Image snapshot = backup.openSnapshot(_ -> {})) {
                PrefixReader.copy(snapshot, span, new PairStream.Header(clusterId, revision), out);
            }
        } catch (IOException failed) {
            throw new StartupException("cannot read " + from, failed);
        }
    }
}

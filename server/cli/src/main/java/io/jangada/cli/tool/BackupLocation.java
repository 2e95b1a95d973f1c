package io.jangada.cli.tool;

import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.ProgressLine;
import io.jangada.backup.BackupFormat;
import io.jangada.backup.BackupStream;
import io.jangada.backup.archive.BackupTargets;
import io.jangada.backup.archive.restore.Downloads;
import io.jangada.backup.archive.restore.Replay;
import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.targets.BackupKeys;
import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.kv.engine.EngineException;
import io.jangada.member.backup.BackupWriter;
import io.jangada.rocksdb.RocksDbDirectory;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ScratchDirectory;
import io.jangada.server.etcd.maintenance.BackupEncoder;
import io.jangada.standby.backup.StandbyReplayer;
import io.jangada.transport.text.ExceptionMessages;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The continuous backup that a tool's {@code --from} names. */
@SuppressWarnings("SystemOut")
final class BackupLocation implements AutoCloseable {
    /** Under a memory limit, the launcher leaves about as much native memory as heap. */
    private static final long ENGINE_BYTES =
            Math.clamp(
                    Runtime.getRuntime().maxMemory() / 2,
                    RocksDbDirectory.MEMORY_BYTES_MIN,
                    64 << 20);

    private static final long CACHE_BYTES = ENGINE_BYTES / 4;
    private static final String ENGINE = "store";

    /** Uses a rebuilt store, which is closed afterwards. */
    interface StoreAction {
        void run(Timeline timeline, Replay.Result store) throws IOException;
    }

    private final BackupTarget target;

    BackupLocation(String location, BackupKeys keys) throws StartupException {
        try {
            target = BackupTargets.openForTool(location, keys, BackupLocation::warn);
        } catch (IllegalArgumentException malformed) {
            throw new StartupException("--from: " + malformed.getMessage());
        }
    }

    /** Returns at least one timeline, oldest first. */
    List<Timeline> timelines() throws StartupException {
        try {
            List<Timeline> found = Timeline.findAll(target);
            if (found.isEmpty()) {
                throw new StartupException(
                        target + " holds no continuous backup; give the value of --backup-to");
            }
            return found;
        } catch (IOException failed) {
            throw new StartupException("cannot read " + target, failed);
        }
    }

    /**
     * Returns the only timeline, or the only one that has {@code point}. It does not guess, since a
     * host that restores late would guess differently.
     */
    private Timeline timelineOf(RestorePoint point) throws StartupException, IOException {
        List<Timeline> found = timelines();
        if (found.size() == 1) {
            return found.getFirst();
        }
        List<Timeline> having = new ArrayList<>();
        StringBuilder choices = new StringBuilder();
        for (Timeline timeline : found) {
            List<TimelineReport.Span> spans = TimelineReport.list(timeline).spans();
            if (spans.stream().anyMatch(span -> span.has(point))) {
                having.add(timeline);
            }
            choices.append(
                    "\n  --from " + timeline + (spans.isEmpty() ? " (nothing to restore)" : ""));
            spans.forEach(span -> choices.append(" (" + span.first() + " to " + span.last() + ")"));
        }
        if (having.size() == 1) {
            warn("using %s, the only timeline that has %s".formatted(having.getFirst(), point));
            return having.getFirst();
        }
        throw new StartupException(
                "%s holds %d timelines; choose one:%s".formatted(target, found.size(), choices));
    }

    /** Rebuilds the store of {@code point} in {@code scratch}, and deletes it after the action. */
    void replay(RestorePoint point, ScratchDirectory scratch, StoreAction action)
            throws StartupException {
        try {
            replay(timelineOf(point), point, scratch, action);
        } catch (IOException failed) {
            throw new StartupException(ExceptionMessages.describe(failed));
        }
    }

    static void replay(
            Timeline timeline, RestorePoint point, ScratchDirectory scratch, StoreAction action)
            throws StartupException {
        RocksDbDirectory engines = RocksDbDirectory.of(scratch.resolve(ENGINE), ENGINE_BYTES);
        try (DurableDatabase database = new DurableDatabase(engines, CACHE_BYTES)) {
            database.open();
            Replay.Result result;
            try (ProgressLine progress = ProgressLine.onStderr()) {
                Consumer<String> warnings = warning -> warnInPlaceOf(progress, warning);
                result =
                        new Replay(
                                        timeline,
                                        point,
                                        database,
                                        new StandbyReplayer(database),
                                        warnings)
                                .run(
                                        Downloads.parallel(
                                                scratch.resolve("full.db"), progress::update));
            }
            try (StoreImage _ = result.snapshot()) {
                action.run(timeline, result);
            }
        } catch (IOException
                | UncheckedIOException
                | EngineException
                | StatusRuntimeException failed) {
            var refusal = new StartupException(ExceptionMessages.describe(failed));
            refusal.initCause(failed);
            throw refusal;
        } finally {
            scratch.delete(ENGINE);
        }
    }

    private static void warnInPlaceOf(ProgressLine progress, String warning) {
        progress.close();
        warn(warning);
    }

    private static void warn(String warning) {
        System.err.println("jangada: warning: " + warning);
    }

    /**
     * Writes the store of {@code point} as a backup file, and says which moment that is. The file
     * has no log index, which would depend on the full backup that the replay began with. Equal
     * stores thus give equal files, from which a restore derives equal IDs.
     */
    void export(RestorePoint point, ScratchDirectory scratch, Path file, BackupFormat format)
            throws StartupException {
        replay(
                point,
                scratch,
                (timeline, store) -> {
                    var encoder =
                            new BackupEncoder(timeline.clusterId(), 0, () -> false, Long.MAX_VALUE);
                    var backup = encoder.encode(format, 0, store.snapshot(), () -> {});
                    BackupWriter.replace(file, (_, out) -> copy(backup.stream(), out));
                    System.out.println("Replayed " + timeline + " up to " + store.moment());
                });
    }

    private static OutputStream copy(BackupStream blobs, OutputStream out) throws IOException {
        for (byte[] blob = blobs.next(); blob != null; blob = blobs.next()) {
            out.write(blob);
        }
        return out;
    }

    @Override
    public void close() {
        target.close();
    }
}

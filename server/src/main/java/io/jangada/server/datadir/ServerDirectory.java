package io.jangada.server.datadir;

import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.node.storage.Disk;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The data directory of a server. {@code member/} holds all its state, and {@link DirectoryLayout}
 * explains the files beside it.
 */
public final class ServerDirectory extends DataDirectory<StartupException> {
    /** The flight recorder's file, relative to the data directory. */
    public static final String BLACK_BOX = "member/blackbox";

    /** The path of the storage engine, normally a {@link StoreLink}. */
    public static final String STORE = "store";

    /** Holds a snapshot of a standby's source while it is read. */
    public static final String SOURCE_SNAPSHOTS = "member/standby.tmp";

    /** A marker file that a restore leaves if the first start loads the store into the engine. */
    static final String RESTORED_FOR_ENGINE = "restored-for-engine";

    public ServerDirectory(Path path) {
        super(path);
    }

    /** Whether {@code directory} holds a member. */
    public static boolean hasMember(Path directory) {
        return Files.exists(directory.resolve(MEMBER).resolve(CLUSTER))
                || Files.exists(directory.resolve(IDENTITY));
    }

    /** Releases up to 0.5.0 keep the marker only beside {@code member/}. */
    public boolean hasUnfinishedRestore() {
        return Files.exists(path.resolve(MEMBER).resolve(RESTORING))
                || Files.exists(path.resolve(RESTORING));
    }

    @Override
    public void requireNoUnfinishedRestore() throws StartupException {
        if (hasUnfinishedRestore()) {
            throw refusal("a restore into it was not finished; delete it and restore again");
        }
    }

    @Override
    public @Nullable ClusterRecord readRecord() throws StartupException {
        return new DirectoryLayout(path).readBootstrap();
    }

    @Override
    public void writeRecord(ClusterRecord record) throws IOException {
        MirroredText.of(path, CLUSTER).write(ServerRecords.encode(record));
    }

    @Override
    public StartupException refusal(String reason) {
        return new StartupException("data directory " + path + ": " + reason);
    }

    @Override
    public StartupException unusable(IOException cause) {
        return cause instanceof Disk.InUse
                ? refusal(String.valueOf(cause.getMessage()))
                : new StartupException("data directory " + path + " cannot be used", cause);
    }

    @Override
    public StartupException unreadable(Path file, IOException cause) {
        return new StartupException(file + " cannot be read", cause);
    }
}

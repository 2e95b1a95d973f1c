package io.jangada.cli.tool;

import io.jangada.backup.archive.targets.BackupKeys;
import io.jangada.server.config.ContinuousBackupConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ScratchDirectory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The {@code --backup-key-file} of every tool that reads a backup. */
record BackupKeyOption(String keyFile) {
    interface FileAction {
        void run(Path file) throws StartupException;
    }

    interface ScratchFactory {
        ScratchDirectory create() throws IOException;
    }

    static final String NAME = "--backup-key-file";

    BackupKeyOption(ToolArguments arguments) {
        this(arguments.text(NAME, ""));
    }

    BackupKeyOption orElse(String otherFile) {
        return keyFile.isEmpty() ? new BackupKeyOption(otherFile) : this;
    }

    /** The flag as it was given, for another command. */
    List<String> asArguments() {
        return keyFile.isEmpty() ? List.of() : List.of(NAME + "=" + keyFile);
    }

    BackupKeys read() throws StartupException {
        return ContinuousBackupConfig.readKeys(keyFile);
    }

    /** Runs {@code action} on a backup file, or on a decrypted copy if it is encrypted. */
    void withPlaintext(Path file, ScratchFactory scratchFactory, FileAction action)
            throws StartupException {
        BackupKeys keys = read();
        try {
            if (!Files.isReadable(file) || !BackupKeys.isEncrypted(file)) {
                action.run(file);
                return;
            }
            try (InputStream plaintext = keys.decrypt(Files.newInputStream(file), "it");
                    ScratchDirectory scratch = scratchFactory.create()) {
                Path copy = scratch.resolve(String.valueOf(file.getFileName()));
                Files.copy(plaintext, copy);
                action.run(copy);
            }
        } catch (IOException failed) {
            throw new StartupException("cannot read " + file, failed);
        }
    }
}

package io.jangada.backup.archive.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.backup.archive.BackupTargets;
import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.timeline.TimelineKeyCheck;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;

final class EncryptingTargetTest {
    private static final String OLD = "A".repeat(43) + "=";
    private static final String NEW = "7f".repeat(32);
    private static final byte[] SECRET = "a secret value".getBytes(UTF_8);

    @TempDir private Path folder;

    private BackupKeys keys(String... lines) throws IOException {
        return lines.length == 0
                ? BackupKeys.NONE
                : BackupKeys.read(Files.write(folder.resolve("keys"), List.of(lines)));
    }

    private BackupTarget target(String... keys) throws IOException {
        return BackupTargets.openForTool(folder.toString(), keys(keys), _ -> {});
    }

    /** Returns what was stored. */
    private byte[] write(String name, byte[] bytes, String... keys) throws IOException {
        target(keys).write(name, bytes.length, out -> out.write(bytes));
        return Files.readAllBytes(folder.resolve(name));
    }

    private byte[] read(String name, String... keys) throws IOException {
        try (InputStream in = target(keys).read(name)) {
            return in.readAllBytes();
        }
    }

    private static InputStream decrypt(BackupKeys keys, byte[] stored) throws IOException {
        return keys.decrypt(new ByteArrayInputStream(stored), "file");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4039, 4040, 4041, 8120, 8121, 100_000})
    void predictsTheSizeAroundTheEndsOfSegments(int size) throws IOException {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        long predicted = requireNonNull(keys(NEW).primary()).encryptedBytes(size);
        assertThat(write("a", bytes, NEW)).hasSize((int) predicted);
        assertThat(read("a", NEW)).isEqualTo(bytes);
    }

    @Test
    void writesWithTheFirstKeyAndReadsWithAny() throws IOException {
        assertThat(write("plain", SECRET)).isEqualTo(SECRET);
        assertThat(write("old", SECRET, OLD, NEW)).asString(UTF_8).doesNotContain("secret");
        write("new", SECRET, "# rotated", "", NEW + " # current\r", OLD);

        for (String name : List.of("plain", "old", "new")) {
            assertThat(read(name, NEW, OLD)).isEqualTo(SECRET);
        }
        assertThatThrownBy(() -> read("new", OLD))
                .isInstanceOf(MissingKeyException.class)
                .hasMessageContaining("not in --backup-key-file");
        assertThatThrownBy(() -> read("old"))
                .isInstanceOf(MissingKeyException.class)
                .hasMessageEndingWith("key 66687aadf862bd77; give that key with --backup-key-file");
    }

    @Test
    void readsFormatOne() throws IOException {
        byte[] stored =
                Base64.getDecoder()
                        .decode(
                                "amFuZ2FkYVgAAAABZmh6rfhivXfF7jbaKEYIHQ/JyB8ygx8nnh0Idt63Hduwowmp"
                                    + "URh35T9ztO3S2rRqGhXX3ujjsQgQGUbyZUNdJ+Y5LwkFhXbAp9eHt6YSItnY6Q==");
        assertThat(decrypt(keys(OLD), stored)).hasBinaryContent(SECRET);
    }

    /** Without its magic number a file is plaintext, which its own decoder refuses. */
    @Test
    void anyChangedByteOrLengthIsDamage() throws IOException {
        byte[] stored = write("a", new byte[4060], NEW);
        BackupKeys keys = keys(NEW);
        for (int at = Long.BYTES; at < stored.length; at += at == 90 ? 4000 : 1) {
            byte[] flipped = stored.clone();
            flipped[at] ^= 1;
            for (byte[] damaged :
                    List.of(
                            flipped,
                            Arrays.copyOf(stored, at),
                            Arrays.copyOf(stored, stored.length + at))) {
                assertThatThrownBy(() -> decrypt(keys, damaged).readAllBytes())
                        .isInstanceOf(DamagedFileException.class);
            }
        }
    }

    @Test
    void deliversTheSegmentsBeforeTheDamage() throws IOException {
        byte[] truncated = Arrays.copyOf(write("a", new byte[9000], NEW), 5000);
        assertThat(new BufferedInputStream(decrypt(keys(NEW), truncated)).readNBytes(4040))
                .hasSize(4040);
    }

    @Test
    void failedTransferIsNotDamage() throws IOException {
        InputStream failing = InputStream.nullInputStream();
        failing.close();
        InputStream start = new ByteArrayInputStream(write("a", SECRET, NEW), 0, 70);
        InputStream plaintext = keys(NEW).decrypt(new SequenceInputStream(start, failing), "a");
        assertThatThrownBy(plaintext::readAllBytes).isExactlyInstanceOf(IOException.class);
    }

    @Test
    void refusesAMalformedKeyFileWithoutQuotingIt() {
        assertThatIOException()
                .isThrownBy(() -> keys(NEW, "hunter2"))
                .withMessageContainingAll("line 2", "openssl rand")
                .withMessageNotContaining("hunter2");
        assertThatIOException()
                .isThrownBy(() -> keys("# none"))
                .withMessageContaining("has no key");
        assertThatIOException()
                .isThrownBy(() -> keys(NEW, "#".repeat(64 << 10)))
                .withMessageContaining("larger than");
    }

    @Test
    void timelineNeedsTheKeysOfItsNewestFullBackupAndChanges() throws IOException {
        write(new FullBackup(new Moment(5, 5, 5), 1).path(), SECRET, OLD);
        write(new ChangeFile(5, 5, new Moment(6, 6, 6), 1).path(), SECRET, NEW);

        TimelineKeyCheck.run(new Timeline(target(OLD, NEW), "", ""));
        for (BackupTarget lacking : List.of(target(), target(OLD), target(NEW))) {
            assertThatThrownBy(() -> TimelineKeyCheck.run(new Timeline(lacking, "", "")))
                    .isInstanceOf(MissingKeyException.class);
        }
    }
}

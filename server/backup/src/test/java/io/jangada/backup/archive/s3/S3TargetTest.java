package io.jangada.backup.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.targets.TargetRetries;
import io.jangada.testing.backup.AwsSettings;
import io.jangada.testing.backup.SeaweedFs;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import software.amazon.awssdk.services.s3.model.MultipartUpload;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The S3 target against a real server. */
@Tag("long")
final class S3TargetTest {
    private static final int PART_BYTES = 5 << 20;

    @AutoClose private static SeaweedFs server;

    private AwsSettings settings;
    private String prefix;
    private BackupTarget target;

    @BeforeAll
    static void startServer(@TempDir Path folder) throws IOException {
        server = new SeaweedFs(folder);
    }

    @BeforeEach
    void open(TestInfo test) {
        settings = new AwsSettings(server.endpoint());
        prefix = test.getTestMethod().orElseThrow().getName() + " é+/";
        target = targetAt("s3://" + SeaweedFs.BUCKET + "/" + prefix);
    }

    @AfterEach
    void close() {
        target.close();
        settings.close();
    }

    private static BackupTarget targetAt(String url) {
        return new S3Target(S3Location.parse(url), S3Settings.of(Map.of()), TargetRetries.NONE);
    }

    private static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    private void write(String name, byte[] bytes) throws IOException {
        target.write(name, bytes.length, out -> out.write(bytes));
    }

    private byte[] read(String name) throws IOException {
        try (InputStream in = target.read(name)) {
            return in.readAllBytes();
        }
    }

    private static List<String> list(BackupTarget from, String folder) throws IOException {
        List<String> names = new ArrayList<>();
        from.list(folder, names::add);
        return names;
    }

    private List<MultipartUpload> unfinishedUploads() {
        return server
                .client()
                .listMultipartUploads(all -> all.bucket(SeaweedFs.BUCKET))
                .uploads()
                .stream()
                .filter(upload -> upload.key().endsWith("unfinished"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, PART_BYTES, PART_BYTES + 1, 2 * PART_BYTES})
    void readsWhatItWroteAndUsesPartsOnlyForLargeFiles(int size) throws IOException {
        byte[] bytes = random(size);
        write("a/" + size, bytes);
        assertThat(read("a/" + size)).isEqualTo(bytes);
        String tag =
                server.client()
                        .headObject(head -> head.bucket(SeaweedFs.BUCKET).key(prefix + "a/" + size))
                        .eTag();
        assertThat(tag.endsWith("-2\"")).as(tag).isEqualTo(size > PART_BYTES);
    }

    @Test
    void listsFilesAndFoldersAcrossPages() throws IOException {
        for (String name : List.of("t/a", "t/b/1", "t/b/2", "t/c", "t/d/e/1", "t/f", "t/g", "tt")) {
            write(name, random(3));
        }
        try (BackupTarget paged =
                new S3Target(
                        new S3Location(SeaweedFs.BUCKET, prefix),
                        new S3Connection(
                                new S3Connection.Sources() {},
                                S3Settings.of(Map.of()),
                                Duration.ofMinutes(1),
                                TargetRetries.NONE),
                        2)) {
            assertThat(list(paged, "t/")).containsExactlyInAnyOrder("a", "b", "c", "d", "f", "g");
            assertThat(list(paged, "")).containsExactlyInAnyOrder("t", "tt");
            assertThat(list(paged, "absent/")).isEmpty();
        }
        try (BackupTarget whole = targetAt("s3://" + SeaweedFs.BUCKET)) {
            assertThat(list(whole, "")).contains(prefix.replace("/", ""));
        }
    }

    @Test
    void deletedFileDoesNotExist() throws IOException {
        write("a/file", random(3));
        target.delete("a/file");
        target.delete("a/file");
        assertThatThrownBy(() -> read("a/file")).isInstanceOf(NoSuchFileException.class);
        assertThat(list(target, "a/")).isEmpty();
    }

    @Test
    void failedWriteLeavesNeitherFileNorParts() throws IOException {
        IOException failure = new IOException("the snapshot was closed");
        BackupTarget.Contents failing =
                out -> {
                    out.write(random(PART_BYTES + 1));
                    target.discardAbandonedWrites();
                    assertThat(unfinishedUploads()).hasSize(1);
                    throw failure;
                };
        assertThatThrownBy(() -> target.write("unfinished", 2L * PART_BYTES, failing))
                .isSameAs(failure);
        assertThat(unfinishedUploads()).isEmpty();
        assertThat(list(target, "")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 11})
    void refusesContentsOfAnotherSize(int size) throws IOException {
        assertThatIOException()
                .isThrownBy(() -> target.write("file", 10, out -> out.write(random(size))))
                .withMessageEndingWith("expected 10 bytes, but got " + size);
        assertThat(list(target, "")).isEmpty();
    }

    @Test
    void wrongCredentialsFailUntilTheyAreCorrected() throws IOException {
        settings.useSecretKey("hunter2");
        assertThatIOException()
                .isThrownBy(() -> list(target, ""))
                .withMessageContainingAll("cannot list s3://backups/", "403 SignatureDoesNotMatch")
                .withMessageNotContaining("hunter2");
        assertThatIOException()
                .isThrownBy(() -> write("file", random(PART_BYTES)))
                .withMessageContaining("HTTP 403");
        settings.useSecretKey(AwsSettings.SECRET_KEY);
        assertThat(list(target, "")).isEmpty();
    }

    @Test
    void missingBucketIsNeitherAnEmptyFolderNorAMissingFile() {
        try (BackupTarget absent = targetAt("s3://absent/a")) {
            assertThatIOException()
                    .isThrownBy(() -> list(absent, ""))
                    .withMessageContaining("NoSuchBucket");
            assertThatIOException()
                    .isThrownBy(() -> absent.read("file"))
                    .withMessageContaining("NoSuchBucket");
        }
    }

    @Test
    void recoversAfterTheServerIsKilledDuringAnUpload() throws IOException {
        write("before", random(100));
        BackupTarget.Contents killing =
                out -> {
                    out.write(random(PART_BYTES + 1));
                    server.kill();
                    out.write(random(PART_BYTES));
                };
        try {
            assertThatIOException()
                    .isThrownBy(() -> target.write("during", 2L * PART_BYTES + 1, killing))
                    .withMessageContaining("cannot write s3://backups/");
            assertThatIOException()
                    .isThrownBy(() -> list(target, ""))
                    .withMessageContaining("Connection refused");
        } finally {
            server.kill();
            server.restart();
        }
        write("after", random(200));
        assertThat(list(target, "")).containsExactlyInAnyOrder("before", "after");
        assertThat(read("before")).isEqualTo(random(100));
    }
}

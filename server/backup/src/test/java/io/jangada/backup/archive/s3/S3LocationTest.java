package io.jangada.backup.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.backup.archive.BackupTargets;
import io.jangada.backup.archive.targets.BackupKeys;
import io.jangada.backup.archive.targets.BackupTarget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

final class S3LocationTest {
    @ParameterizedTest
    @CsvSource({
        "s3://bucket, s3://bucket, file",
        "s3://bucket/, s3://bucket, file",
        "s3://my.bucket/a/b c, s3://my.bucket/a/b c, a/b c/file",
        "s3://bucket/.a/, s3://bucket/.a, .a/file"
    })
    void prefixIsOptionalAndHasNoTrailingSlash(String url, String shown, String key) {
        try (BackupTarget target = BackupTargets.openForTool(url, BackupKeys.NONE, _ -> {})) {
            assertThat(target).hasToString(shown);
        }
        assertThat(S3Location.parse(url).key("file")).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({
        "s3://key:hunter2@bucket/a, must not contain credentials",
        "s3://key:hunter2/x@bucket, must not contain credentials",
        "https://key:hunter2@host/bucket, neither a directory nor s3",
        "s3://bucket/a?secret=hunter2, the prefix",
        "s3:bucket/a, neither a directory nor s3",
        "S3:/bucket, neither a directory nor s3",
        "s3:01-bucket, neither a directory nor s3",
        "s3//bucket, neither a directory nor s3",
        "s3;//bucket, neither a directory nor s3",
        "127.0.0.10:9000/bucket, neither a directory nor s3",
        "key:hunter2@host:/a, neither a directory nor s3",
        "bucket.s3.amazonaws.com/a, neither a directory nor s3",
        "s3://, the bucket",
        "s3:///a, the bucket",
        "s3://host:9000/bucket, AWS_ENDPOINT_URL",
        "s3://bucket//a, the prefix",
        "s3://bucket/a/.., the prefix",
        "s3://bucket/a\tb, the prefix"
    })
    void refusesMalformedUrlWithoutRepeatingIt(String url, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BackupTargets.openForTool(url, BackupKeys.NONE, _ -> {}))
                .withMessageContaining(cause)
                .withMessageNotContaining("hunter2");
    }

    @Test
    void limitsThePrefix() {
        String longest = "s3://bucket/" + "p".repeat(S3Location.PREFIX_BYTES_MAX - 1);
        assertThat(S3Location.parse(longest)).hasToString(longest);
        assertThatIllegalArgumentException().isThrownBy(() -> S3Location.parse(longest + "p"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"./s3:bucket", "/mnt/s3:bucket", "s3/a", "backup-2030-01-31T12:00:00"})
    void acceptsADirectoryWithASimilarName(String path) {
        assertThat(BackupTargets.openForTool(path, BackupKeys.NONE, _ -> {})).hasToString(path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JANGADA_S3_ADDRESSING", "JANGADA_S3_SSE", "JANGADA_S3_SSE_KMS_KEY_ID"})
    void refusesASettingThatWouldHaveNoEffect(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> S3Settings.of(Map.of(name, "yes")))
                .withMessageStartingWith(name);
    }
}

package io.jangada.backup.archive.s3;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The settings of S3 that the SDK does not read itself. Like the SDK's, they are environment
 * variables, so a tool in a member's container has them too.
 *
 * @param addressing {@code path} or {@code virtual}; null to choose by the endpoint
 * @param encryption the kind of server-side encryption; null for the bucket's default
 * @param environment for {@link S3HttpService}, whose variables are shared with other programs and
 *     so must not keep a member from starting
 */
public record S3Settings(
        @Nullable String addressing,
        @Nullable String encryption,
        @Nullable String kmsKeyId,
        Map<String, String> environment) {

    /**
     * @throws IllegalArgumentException if a variable is malformed
     */
    public static S3Settings of(Map<String, String> environment) {
        String addressing = oneOf(environment, "JANGADA_S3_ADDRESSING", "path", "virtual");
        String encryption =
                oneOf(environment, "JANGADA_S3_SSE", "AES256", "aws:kms", "aws:kms:dsse");
        String kmsKeyId = variable(environment, "JANGADA_S3_SSE_KMS_KEY_ID");
        if (kmsKeyId != null && (encryption == null || !encryption.startsWith("aws:kms"))) {
            throw new IllegalArgumentException(
                    "JANGADA_S3_SSE_KMS_KEY_ID needs JANGADA_S3_SSE=aws:kms");
        }
        return new S3Settings(addressing, encryption, kmsKeyId, environment);
    }

    /** Returns null if the variable is unset or blank. */
    static @Nullable String variable(Map<String, String> environment, String name) {
        String value = environment.getOrDefault(name, "").strip();
        return value.isEmpty() ? null : value;
    }

    private static @Nullable String oneOf(
            Map<String, String> environment, String name, String... choices) {
        String value = variable(environment, name);
        if (value != null && !List.of(choices).contains(value)) {
            throw new IllegalArgumentException(
                    "%s must be %s, was \"%s\""
                            .formatted(name, String.join(" or ", choices), value));
        }
        return value;
    }

    /** A server other than Amazon's rarely has a host name for each bucket. */
    boolean isPathStyle(boolean hasCustomEndpoint) {
        return addressing == null ? hasCustomEndpoint : addressing.equals("path");
    }
}

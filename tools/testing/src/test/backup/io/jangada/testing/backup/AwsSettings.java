package io.jangada.testing.backup;

import java.util.Map;

/**
 * Points the S3 clients of this JVM at a server of the test, with explicit credentials and without
 * the metadata service. System properties take precedence over the developer's own settings.
 */
public final class AwsSettings implements AutoCloseable {
    public static final String ACCESS_KEY = "test-access-key";
    public static final String SECRET_KEY = "test-secret-key";
    public static final String REGION = "us-east-1";

    /** Safe also for a request that outlives its test, so {@link #close} leaves them set. */
    private static final Map<String, String> FIXED =
            Map.of(
                    "aws.disableEc2Metadata", "true",
                    "aws.ignoreConfiguredEndpointUrls", "false",
                    "aws.configFile", "/dev/null",
                    "aws.sharedCredentialsFile", "/dev/null",
                    "aws.region", REGION,
                    "aws.accessKeyId", ACCESS_KEY);

    public AwsSettings(String endpoint) {
        FIXED.forEach(System::setProperty);
        System.setProperty("aws.endpointUrlS3", endpoint);
        useSecretKey(SECRET_KEY);
    }

    public void useSecretKey(String key) {
        System.setProperty("aws.secretAccessKey", key);
    }

    public void useSessionToken(String token) {
        System.setProperty("aws.sessionToken", token);
    }

    @Override
    public void close() {
        useSecretKey(SECRET_KEY);
        System.clearProperty("aws.sessionToken");
    }
}

package io.jangada.backup.archive;

import io.jangada.transport.internal.text.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.endpoints.Endpoint;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.SdkAutoCloseable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Runs requests of the S3 client, which it builds for the first one. Each request has a deadline,
 * and each failure becomes an {@link IOException} without secrets. Any thread may call.
 */
final class S3Connection implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(S3Connection.class.getName());
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int MESSAGE_CHARACTERS_MAX = 500;

    /** Where the region and the credentials come from. The defaults are the SDK's. */
    interface Sources {
        default Region region() {
            return new DefaultAwsRegionProviderChain().getRegion();
        }

        default AwsCredentialsProvider credentials() {
            // This supplier reads the profile again when it changes, as a mounted secret does.
            return DefaultCredentialsProvider.builder()
                    .profileFile(ProfileFileSupplier.defaultSupplier())
                    .build();
        }
    }

    /** The server has responded with an error. */
    static final class ErrorResponse extends IOException {
        private static final long serialVersionUID = 1;

        final int status;

        /** S3's name of the error, or empty if the response has none. */
        final String code;

        private ErrorResponse(String message, int status, String code) {
            super(message);
            this.status = status;
            this.code = code;
        }
    }

    private record Client(S3Client s3, AwsCredentialsProvider credentials) {}

    private final Sources sources;
    private final Duration timeout;
    private final ReentrantLock building = new ReentrantLock();
    private volatile @Nullable Client client;
    private volatile @Nullable AwsCredentials lastCredentials;
    private volatile @Nullable String lastServer;

    /**
     * @param timeout the deadline of a request with its retries, and the longest silence of a
     *     download
     */
    S3Connection(Sources sources, Duration timeout) {
        this.sources = sources;
        this.timeout = timeout;
    }

    <T> T call(String action, Function<S3Client, T> request) throws IOException {
        return call(action, timeout, request);
    }

    /**
     * The request runs on a virtual thread, whose interruption closes its socket. The SDK's own
     * timeouts cannot end a TLS write to a server that has stopped reading.
     *
     * @param action completes "cannot ..." in the message of a failure
     */
    <T> T call(String action, Duration deadline, Function<S3Client, T> request) throws IOException {
        FutureTask<T> task = new FutureTask<>(() -> request.apply(client()));
        Thread.ofVirtual().name("jangada-s3").start(task);
        try {
            return task.get(deadline.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            throw failure(action, Objects.requireNonNullElse(failed.getCause(), failed));
        } catch (TimeoutException _) {
            throw noResponse(action, "timed out after " + deadline.toSeconds() + " s");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("cannot " + action + ": interrupted");
        } finally {
            task.cancel(true);
        }
    }

    private S3Client client() throws InterruptedException {
        building.lockInterruptibly();
        try {
            Client built = client;
            if (built == null) {
                built = build();
                client = built;
            }
            return built.s3();
        } finally {
            building.unlock();
        }
    }

    private Client build() {
        Region region = region();
        AwsCredentialsProvider credentials = sources.credentials();
        S3Client s3 =
                S3Client.builder()
                        .region(region)
                        .credentialsProvider(() -> resolve(credentials))
                        .endpointProvider(pathStyleAtCustomEndpoints())
                        .httpClientBuilder(
                                UrlConnectionHttpClient.builder()
                                        .connectionTimeout(CONNECT_TIMEOUT)
                                        .socketTimeout(timeout))
                        .overrideConfiguration(
                                all -> all.retryStrategy(AwsRetryStrategy.standardRetryStrategy()))
                        // Many compatible servers reject chunks and their trailing checksums.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
                        .build();
        return new Client(s3, credentials);
    }

    /** A server other than Amazon's rarely has a host name for each bucket. */
    private S3EndpointProvider pathStyleAtCustomEndpoints() {
        S3EndpointProvider standard = S3EndpointProvider.defaultProvider();
        return request ->
                standard.resolveEndpoint(
                                request.endpoint() == null
                                        ? request
                                        : request.toBuilder().forcePathStyle(true).build())
                        .thenApply(this::rememberServer);
    }

    private Endpoint rememberServer(Endpoint endpoint) {
        URI url = endpoint.endpointUrl().toUri();
        lastServer = url.getScheme() + "://" + url.getRawAuthority();
        return endpoint;
    }

    private Region region() {
        try {
            return sources.region();
        } catch (SdkClientException _) {
            throw SdkClientException.create(
                    "no region is configured; set AWS_REGION, to us-east-1 if the server has none");
        }
    }

    private AwsCredentials resolve(AwsCredentialsProvider provider) {
        try {
            AwsCredentials credentials = provider.resolveCredentials();
            lastCredentials = credentials;
            return credentials;
        } catch (SdkClientException missing) {
            // The SDK's message takes a page, because it describes every source.
            LOG.log(Level.DEBUG, () -> redact(ExceptionMessages.describe(missing)));
            throw SdkClientException.create(
                    "no source gave credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,"
                            + " or AWS_PROFILE, or check the role of the pod or host");
        }
    }

    /** The result has no cause, because the messages of causes are logged too. */
    IOException failure(String action, Throwable thrown) {
        if (thrown instanceof S3Exception response && response.awsErrorDetails() != null) {
            AwsErrorDetails details = response.awsErrorDetails();
            String code = Objects.requireNonNullElse(details.errorCode(), "");
            String cause = ("HTTP " + response.statusCode() + " " + code).strip();
            if (details.errorMessage() != null) {
                cause += ": " + details.errorMessage();
            }
            if (response.statusCode() == 301) {
                cause += "; set AWS_REGION to the region of the bucket";
            }
            return new ErrorResponse(message(action, cause), response.statusCode(), code);
        }
        return noResponse(action, ExceptionMessages.describe(thrown));
    }

    private IOException noResponse(String action, String cause) {
        String server = lastServer;
        return new IOException(
                message(action, server == null ? cause : cause + " (server " + server + ")"));
    }

    private String message(String action, String cause) {
        String line = redact(cause).replaceAll("\\p{Cc}+", " ");
        return "cannot %s: %s"
                .formatted(
                        action, line.substring(0, Math.min(line.length(), MESSAGE_CHARACTERS_MAX)));
    }

    /** A server may echo a header, and the SDK echoes a malformed endpoint. */
    private String redact(String text) {
        String result = text.replaceAll("://\\S*@", "://***@");
        AwsCredentials credentials = lastCredentials;
        if (credentials instanceof AwsSessionCredentials session) {
            result = without(result, session.sessionToken());
        }
        return credentials == null ? result : without(result, credentials.secretAccessKey());
    }

    private static String without(String text, @Nullable String secret) {
        return secret == null || secret.isEmpty() ? text : text.replace(secret, "***");
    }

    @Override
    public void close() {
        Client built = client;
        if (built != null) {
            built.s3().close();
            if (built.credentials() instanceof SdkAutoCloseable credentials) {
                credentials.close();
            }
        }
    }
}

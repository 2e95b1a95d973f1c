package io.jangada.backup.archive.s3;

import io.jangada.backup.archive.targets.BulkInputStream;

import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

import java.io.IOException;
import java.util.Objects;

/**
 * The bytes of an object from an offset on. It fails if they end early, whatever the HTTP client
 * checks.
 */
final class S3Download extends BulkInputStream {
    private final S3Connection connection;
    private final String action;
    private final ResponseInputStream<GetObjectResponse> body;

    /** Zero for a response in chunks, whose end the HTTP client does check. */
    private final long expectedBytes;

    /** The bytes before the offset, from a server that ignores ranges. */
    private final long unwantedBytes;

    private long receivedBytes;

    S3Download(
            S3Connection connection,
            String action,
            ResponseInputStream<GetObjectResponse> body,
            long offset) {
        this.connection = connection;
        this.action = action;
        this.body = body;
        this.expectedBytes = Objects.requireNonNullElse(body.response().contentLength(), 0L);
        this.unwantedBytes = body.response().sdkHttpResponse().statusCode() == 206 ? 0 : offset;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (receivedBytes < unwantedBytes) {
            byte[] discarded = new byte[(int) Math.min(unwantedBytes - receivedBytes, 8 << 10)];
            if (receive(discarded, 0, discarded.length) < 0) {
                throw new IOException("cannot " + action + ": the file has become shorter");
            }
        }
        return receive(into, offset, length);
    }

    private int receive(byte[] into, int offset, int length) throws IOException {
        int count;
        try {
            count = body.read(into, offset, length);
        } catch (IOException | RuntimeException failed) {
            throw connection.failure(action, failed);
        }
        if (count < 0 && receivedBytes < expectedBytes) {
            throw new IOException(
                    "cannot %s: the download ended after %d of %d bytes"
                            .formatted(action, receivedBytes, expectedBytes));
        }
        receivedBytes += Math.max(count, 0);
        return count;
    }

    @Override
    public void close() throws IOException {
        try {
            body.close();
        } catch (IOException | RuntimeException failed) {
            throw connection.failure(action, failed);
        }
    }
}

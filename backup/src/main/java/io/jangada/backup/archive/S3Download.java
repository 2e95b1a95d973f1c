package io.jangada.backup.archive;

import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** The bytes of an object. It fails if they end early, whatever the HTTP client checks. */
final class S3Download extends InputStream {
    private final S3Connection connection;
    private final String action;
    private final ResponseInputStream<GetObjectResponse> body;

    /** Zero for a response in chunks, whose end the HTTP client does check. */
    private final long expectedBytes;

    private long receivedBytes;

    S3Download(
            S3Connection connection, String action, ResponseInputStream<GetObjectResponse> body) {
        this.connection = connection;
        this.action = action;
        this.body = body;
        this.expectedBytes = Objects.requireNonNullElse(body.response().contentLength(), 0L);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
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

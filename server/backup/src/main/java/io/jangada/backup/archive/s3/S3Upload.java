package io.jangada.backup.archive.s3;

import io.jangada.backup.archive.targets.BackupTarget;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.utils.Md5Utils;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes one object of a known size through the buffer of one part: with a single request if it
 * fits, and otherwise as a multipart upload. The server checks the MD5 of each request.
 */
final class S3Upload extends OutputStream {
    /** S3's limits. */
    private static final int PART_BYTES_MIN = 5 << 20;

    private static final int PARTS_MAX = 10_000;

    /** A part's entry in the list, and in the copies of the request that completes the upload. */
    private static final int HEAP_BYTES_PER_PART = 512;

    private static final int HEAP_BYTES_PER_REQUEST = 256 << 10;

    /** A server may take minutes to join the parts, and sends white space meanwhile. */
    private static final Duration COMPLETE_DEADLINE = Duration.ofMinutes(10);

    private final S3Connection connection;
    private final String bucket;
    private final String key;
    private final String action;
    private final long bytes;
    private final byte[] buffer;
    private final List<CompletedPart> parts = new ArrayList<>();
    private int buffered;
    private long written;
    private @Nullable String uploadId;

    S3Upload(S3Connection connection, S3Location location, String name, long bytes) {
        this.connection = connection;
        this.bucket = location.bucket();
        this.key = location.key(name);
        this.action = "write " + location.url(name);
        this.bytes = bytes;
        this.buffer = new byte[Math.toIntExact(Math.min(bytes, partBytes(bytes)))];
    }

    static long partBytes(long bytes) {
        return Math.max(PART_BYTES_MIN, Math.ceilDiv(bytes, PARTS_MAX));
    }

    static long heapBytes(long bytes) {
        long part = partBytes(bytes);
        return Math.min(bytes, part)
                + Math.ceilDiv(bytes, part) * HEAP_BYTES_PER_PART
                + HEAP_BYTES_PER_REQUEST;
    }

    /** Stores what {@code contents} writes, or nothing. */
    void store(BackupTarget.Contents contents) throws IOException {
        boolean isStored = false;
        try {
            contents.writeTo(this);
            finish();
            isStored = true;
        } finally {
            if (!isStored) {
                abort();
            }
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        if (length > bytes - written) {
            throw wrongSize(written + length);
        }
        for (int done = 0; done < length; ) {
            if (buffered == buffer.length) {
                uploadPart();
            }
            int count = Math.min(length - done, buffer.length - buffered);
            System.arraycopy(source, offset + done, buffer, buffered, count);
            buffered += count;
            written += count;
            done += count;
        }
    }

    private IOException wrongSize(long actual) {
        return new IOException(
                "cannot %s: expected %d bytes, but got %d".formatted(action, bytes, actual));
    }

    private void finish() throws IOException {
        if (written != bytes) {
            throw wrongSize(written);
        }
        if (uploadId == null) {
            PutObjectRequest put =
                    PutObjectRequest.builder()
                            .bucket(bucket)
                            .key(key)
                            .serverSideEncryption(connection.settings().encryption())
                            .ssekmsKeyId(connection.settings().kmsKeyId())
                            .contentMD5(md5())
                            .build();
            RequestBody body = body();
            connection.call(action, s3 -> s3.putObject(put, body));
            return;
        }
        uploadPart();
        CompleteMultipartUploadRequest complete =
                CompleteMultipartUploadRequest.builder()
                        .bucket(bucket)
                        .key(key)
                        .uploadId(uploadId)
                        .multipartUpload(upload -> upload.parts(parts))
                        .build();
        connection.call(action, COMPLETE_DEADLINE, s3 -> s3.completeMultipartUpload(complete));
    }

    private void uploadPart() throws IOException {
        if (uploadId == null) {
            CreateMultipartUploadRequest create =
                    CreateMultipartUploadRequest.builder()
                            .bucket(bucket)
                            .key(key)
                            .serverSideEncryption(connection.settings().encryption())
                            .ssekmsKeyId(connection.settings().kmsKeyId())
                            .build();
            uploadId = connection.call(action, s3 -> s3.createMultipartUpload(create)).uploadId();
            if (uploadId == null) {
                throw new IOException("cannot " + action + ": the server gave no upload ID");
            }
        }
        UploadPartRequest part =
                UploadPartRequest.builder()
                        .bucket(bucket)
                        .key(key)
                        .uploadId(uploadId)
                        .partNumber(parts.size() + 1)
                        .contentMD5(md5())
                        .build();
        RequestBody body = body();
        String tag = connection.call(action, s3 -> s3.uploadPart(part, body)).eTag();
        parts.add(CompletedPart.builder().partNumber(part.partNumber()).eTag(tag).build());
        buffered = 0;
    }

    private String md5() throws IOException {
        return Md5Utils.md5AsBase64(new ByteArrayInputStream(buffer, 0, buffered));
    }

    /** The SDK's other factories copy the bytes. */
    private RequestBody body() {
        int length = buffered;
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(buffer, 0, length),
                length,
                "application/octet-stream");
    }

    private void abort() {
        if (uploadId == null) {
            return;
        }
        AbortMultipartUploadRequest abort =
                AbortMultipartUploadRequest.builder()
                        .bucket(bucket)
                        .key(key)
                        .uploadId(uploadId)
                        .build();
        boolean wasInterrupted = Thread.interrupted();
        try {
            connection.callOptional(action, s3 -> s3.abortMultipartUpload(abort));
        } catch (IOException _) {
            // S3Target.discardAbandonedWrites frees the parts later.
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

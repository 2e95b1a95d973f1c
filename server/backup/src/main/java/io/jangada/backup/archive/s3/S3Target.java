package io.jangada.backup.archive.s3;

import io.jangada.backup.archive.s3.S3Connection.ErrorResponse;
import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.targets.TargetRetries;

import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A target under a prefix of an S3 bucket. */
public final class S3Target implements BackupTarget {
    private static final System.Logger LOG = System.getLogger(S3Target.class.getName());
    private static final int PAGE_KEYS = 1000;
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** A file in the folder of a {@code Timeline}. */
    private static final Pattern OWN_FILE =
            Pattern.compile("\\p{XDigit}{16}-\\d{8}T\\d{6}Z-\\p{XDigit}{8}/.+");

    private static final String NO_SUCH_KEY = "NoSuchKey";

    private final S3Location location;
    private final S3Connection connection;
    private final int pageKeys;

    public S3Target(S3Location location, S3Settings settings, TargetRetries retries) {
        this(
                location,
                new S3Connection(
                        new S3Connection.Sources() {}, settings, S3HttpService.TIMEOUT, retries),
                PAGE_KEYS);
    }

    S3Target(S3Location location, S3Connection connection, int pageKeys) {
        this.location = location;
        this.connection = connection;
        this.pageKeys = pageKeys;
    }

    @Override
    public void write(String name, long bytes, Contents contents) throws IOException {
        new S3Upload(connection, location, name, bytes).store(contents);
    }

    @Override
    public long writeBufferBytes(long bytes) {
        return S3Upload.heapBytes(bytes);
    }

    @Override
    public InputStream read(String name) throws IOException {
        GetObjectRequest get =
                GetObjectRequest.builder()
                        .bucket(location.bucket())
                        .key(location.key(name))
                        .build();
        try {
            return connection.download(location.url(name), get);
        } catch (ErrorResponse error) {
            if (error.code.equals(NO_SUCH_KEY)) {
                throw new NoSuchFileException(location.url(name));
            }
            throw error;
        }
    }

    @Override
    public void list(String folder, Consumer<String> visitor) throws IOException {
        String action = "list " + location.url(folder);
        String prefix = location.key(folder);
        ListObjectsV2Request.Builder next =
                ListObjectsV2Request.builder()
                        .bucket(location.bucket())
                        .prefix(prefix)
                        .delimiter("/")
                        .maxKeys(pageKeys);
        while (true) {
            ListObjectsV2Request request = next.build();
            ListObjectsV2Response page = connection.call(action, s3 -> s3.listObjectsV2(request));
            if (page.isTruncated() == null) {
                throw new IOException("cannot " + action + ": the response is not an S3 listing");
            }
            page.contents().forEach(file -> visit(prefix, file.key(), visitor));
            page.commonPrefixes().forEach(inner -> visit(prefix, inner.prefix(), visitor));
            if (!page.isTruncated()) {
                return;
            }
            String token = page.nextContinuationToken();
            if (token == null || token.isEmpty() || token.equals(request.continuationToken())) {
                throw noNextPage(action);
            }
            next.continuationToken(token);
        }
    }

    /** Skips the empty object with which some tools mark the folder itself. */
    private static void visit(String prefix, String key, Consumer<String> visitor) {
        int end = key.length() - (key.endsWith("/") ? 1 : 0);
        if (key.startsWith(prefix) && end > prefix.length()) {
            visitor.accept(key.substring(prefix.length(), end));
        }
    }

    private static IOException noNextPage(String action) {
        return new IOException(
                "cannot " + action + ": the server cut the listing short, and names no next page");
    }

    @Override
    public void delete(String name) throws IOException {
        DeleteObjectRequest delete =
                DeleteObjectRequest.builder()
                        .bucket(location.bucket())
                        .key(location.key(name))
                        .build();
        try {
            connection.call("delete " + location.url(name), s3 -> s3.deleteObject(delete));
        } catch (ErrorResponse error) {
            if (!error.code.equals(NO_SUCH_KEY)) {
                throw error;
            }
        }
    }

    @Override
    public void discardAbandonedWrites() throws IOException {
        try {
            abortUploadsBefore(Instant.now().minus(ABANDONED_AFTER));
        } catch (ErrorResponse error) {
            // Without the permission or the feature, this is left to the bucket's lifecycle rules.
            LOG.log(Level.DEBUG, error.getMessage());
        }
    }

    private void abortUploadsBefore(Instant cutoff) throws IOException {
        String action = "list the unfinished uploads in " + location;
        ListMultipartUploadsRequest.Builder next =
                ListMultipartUploadsRequest.builder()
                        .bucket(location.bucket())
                        .prefix(location.prefix())
                        .maxUploads(pageKeys);
        while (true) {
            ListMultipartUploadsRequest request = next.build();
            ListMultipartUploadsResponse page =
                    connection.callOptional(action, s3 -> s3.listMultipartUploads(request));
            for (MultipartUpload upload : page.uploads()) {
                if (isOwn(upload.key())
                        && upload.initiated() != null
                        && upload.initiated().isBefore(cutoff)) {
                    abort(upload);
                }
            }
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                return;
            }
            next.keyMarker(page.nextKeyMarker()).uploadIdMarker(page.nextUploadIdMarker());
            if (next.build().equals(request)) {
                throw noNextPage(action);
            }
        }
    }

    /** Other programs may upload under the same prefix, above all if it is empty. */
    private boolean isOwn(String key) {
        return key.startsWith(location.prefix())
                && OWN_FILE.matcher(key.substring(location.prefix().length())).matches();
    }

    private void abort(MultipartUpload upload) throws IOException {
        AbortMultipartUploadRequest abort =
                AbortMultipartUploadRequest.builder()
                        .bucket(location.bucket())
                        .key(upload.key())
                        .uploadId(upload.uploadId())
                        .build();
        try {
            connection.callOptional(
                    "abort an unfinished upload in " + location,
                    s3 -> s3.abortMultipartUpload(abort));
        } catch (ErrorResponse error) {
            // Another member may have been faster, and the other uploads can still be aborted.
            LOG.log(Level.DEBUG, error.getMessage());
        }
    }

    @Override
    public void close() {
        connection.close();
    }

    @Override
    public String toString() {
        return location.toString();
    }
}

package io.jangada.backup.archive.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;

/**
 * A parsed {@code s3://BUCKET/PREFIX}.
 *
 * @param prefix empty, or with a trailing slash
 */
public record S3Location(String bucket, String prefix) {
    public static final String SCHEME = "s3://";

    /** Half of what S3 allows for a key. */
    static final int PREFIX_BYTES_MAX = 512;

    /** Wider than Amazon's rule for new buckets, because other servers allow more. */
    private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][\\w.-]{2,254}");

    private static final Pattern BAD_PREFIX = Pattern.compile("(^|/)\\.{0,2}/|[\\p{Cc}?#]");

    /**
     * @throws IllegalArgumentException if the URL is malformed. The message does not repeat it,
     *     because it may hold a secret
     */
    public static S3Location parse(String url) {
        if (url.contains("@")) {
            throw new IllegalArgumentException(
                    "an s3:// URL must not contain credentials or \"@\"; set AWS_ACCESS_KEY_ID and"
                            + " AWS_SECRET_ACCESS_KEY instead");
        }
        String path = url.substring(SCHEME.length()) + (url.endsWith("/") ? "" : "/");
        int slash = path.indexOf('/');
        if (slash < 0 || !BUCKET.matcher(path.substring(0, slash)).matches()) {
            throw new IllegalArgumentException(
                    "the bucket in s3://BUCKET/PREFIX must be 3 to 255 letters, digits, dots,"
                            + " hyphens or underscores; a server's address belongs in"
                            + " AWS_ENDPOINT_URL");
        }
        String prefix = path.substring(slash + 1);
        if (BAD_PREFIX.matcher(prefix).find() || prefix.getBytes(UTF_8).length > PREFIX_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the prefix in s3://BUCKET/PREFIX must be shorter than "
                            + PREFIX_BYTES_MAX
                            + " bytes, without \"?\", \"#\" or control characters, and no part of"
                            + " it may be empty, \".\" or \"..\"");
        }
        return new S3Location(path.substring(0, slash), prefix);
    }

    String key(String name) {
        return prefix + name;
    }

    /** Returns the URL of a file or folder. */
    String url(String name) {
        return SCHEME + bucket + "/" + key(name);
    }

    @Override
    public String toString() {
        String top = url("");
        return top.substring(0, top.length() - 1);
    }
}

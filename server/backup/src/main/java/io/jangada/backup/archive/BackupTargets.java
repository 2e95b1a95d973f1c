package io.jangada.backup.archive;

import io.jangada.backup.archive.s3.S3Location;
import io.jangada.backup.archive.s3.S3Settings;
import io.jangada.backup.archive.s3.S3Target;
import io.jangada.backup.archive.targets.BackupKeys;
import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.targets.DirectoryTarget;
import io.jangada.backup.archive.targets.EncryptingTarget;
import io.jangada.backup.archive.targets.MountGuard;
import io.jangada.backup.archive.targets.TargetRetries;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Chooses the kind of a target by its location. */
public final class BackupTargets {
    /** Short, because the uploader then reports the failure, and tries again itself. */
    private static final Duration MEMBER_RETRY_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration TOOL_FIRST_RETRY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TOOL_RETRY_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The start of a relative path that was meant as a remote place: a scheme or a host with a
     * colon that is not part of a time, S3's scheme without its colon, or a host of Amazon.
     */
    private static final Pattern REMOTE =
            Pattern.compile(
                    "(?i)[^/:]*:(?!(?<=\\d\\d:)\\d\\d(?!\\d))|\\s*s3\\W?//|[^/]*\\.amazonaws\\.com");

    private BackupTargets() {}

    /**
     * Returns the target of the member in {@code dataDir}, without contacting it.
     *
     * @throws IllegalArgumentException if the location or a setting is malformed; the message says
     *     why
     */
    public static BackupTarget openForMember(String location, BackupKeys keys, Path dataDir) {
        var retries = new TargetRetries(Duration.ZERO, MEMBER_RETRY_TIMEOUT, _ -> {});
        return new EncryptingTarget(open(location, dataDir, retries), keys);
    }

    /**
     * Like {@link #openForMember}, but the target waits longer for a failure to pass.
     *
     * @param warnings receives the failures of requests that are repeated, on the reading thread
     */
    public static BackupTarget openForTool(
            String location, BackupKeys keys, Consumer<String> warnings) {
        var retries = new TargetRetries(TOOL_FIRST_RETRY_TIMEOUT, TOOL_RETRY_TIMEOUT, warnings);
        return new EncryptingTarget(open(location, null, retries), keys);
    }

    private static BackupTarget open(
            String location, @Nullable Path dataDir, TargetRetries retries) {
        if (location.startsWith(S3Location.SCHEME)) {
            return new S3Target(
                    S3Location.parse(location), S3Settings.of(System.getenv()), retries);
        }
        if (location.isBlank() || location.contains("://")) {
            throw malformed(location, "");
        }
        // A directory that exists may hold the only backup.
        if (REMOTE.matcher(location).lookingAt() && !Files.isDirectory(Path.of(location))) {
            throw malformed(location, "; for a local directory of that name, start it with ./");
        }
        return new DirectoryTarget(Path.of(location), dataDir, MountGuard::findMountPoint, retries);
    }

    /** The rest of a URL may hold a password. */
    private static IllegalArgumentException malformed(String location, String advice) {
        return new IllegalArgumentException(
                "\"%s\" is neither a directory nor s3://BUCKET/PREFIX%s"
                        .formatted(location.replaceFirst("(?s)(:/*).*", "$1..."), advice));
    }
}

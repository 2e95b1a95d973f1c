package io.jangada.server.log;

import io.jangada.transport.internal.text.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.FileAlreadyExistsException;
import java.util.List;
import java.util.Locale;

/** Maps an operating system error, such as a full disk, to advice for the operator. */
public final class OsErrorAdvice {
    /** Java exposes no error numbers, so errors are recognized by the text of strerror(3). */
    private record Step(String error, String advice) {}

    private static final String CHECK_PATH = "check the path";
    private static final String GRANT_ACCESS =
            "grant access to the user that runs jangada, or run it as another user";

    private static final List<Step> STEPS =
            List.of(
                    new Step(
                            "address already in use",
                            "stop the process that uses the port, or choose another port"),
                    new Step(
                            "assign requested address",
                            "listen on an address of this machine, or on 0.0.0.0"),
                    new Step("permission denied", GRANT_ACCESS),
                    new Step("access denied", GRANT_ACCESS),
                    new Step("no space left", "free space on the disk, or enlarge it"),
                    new Step("disk quota exceeded", "free space, or raise the user's disk quota"),
                    new Step("read-only file system", "mount the file system read-write"),
                    new Step(
                            "input/output error",
                            "check the disk and the kernel log, and replace the member if the disk"
                                    + " is faulty"),
                    new Step("too many open files", "raise the limit on open files (ulimit -n)"),
                    new Step("no such file or directory", CHECK_PATH),
                    new Step("not a directory", CHECK_PATH),
                    new Step("is a directory", CHECK_PATH));

    private OsErrorAdvice() {}

    /** The advice for {@code thrown}, or null if it is not a known error of the system. */
    public static @Nullable String forError(Throwable thrown) {
        Throwable root = ExceptionMessages.root(thrown);
        if (root instanceof UnknownHostException || root instanceof UnresolvedAddressException) {
            return "check the host name and its DNS record";
        }
        if (root instanceof FileAlreadyExistsException) {
            return "move that file away, or choose another path";
        }
        return forError(ExceptionMessages.describe(thrown));
    }

    /** The advice for a message that quotes an error of the system, or null. */
    public static @Nullable String forError(String message) {
        String text = message.toLowerCase(Locale.ROOT);
        for (Step step : STEPS) {
            if (text.contains(step.error())) {
                return step.advice();
            }
        }
        return null;
    }
}

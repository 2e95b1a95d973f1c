package io.jangada.server.audit;

import io.grpc.Status;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognizes errors by their texts. A line gets the constant that an error starts with, and never
 * the error's own text, which may quote a request.
 */
final class KnownErrors {
    /** The longest comes first, because some texts begin with another one. */
    private static final List<String> TEXTS =
            Stream.concat(
                            Arrays.stream(EtcdError.values()).map(EtcdError::text),
                            Stream.of(
                                    "grpc: received message larger than max",
                                    "grpc: received message after decompression larger than max",
                                    "grpc: failed to decompress the received message",
                                    "grpc: Decompressor is not installed",
                                    "Invalid protobuf byte sequence",
                                    "the request is larger than the limit",
                                    "the request is not valid JSON",
                                    "the request ended in the middle of a message",
                                    "the client has stopped sending its request",
                                    "malformed grpc-timeout",
                                    "context deadline exceeded",
                                    "unknown method",
                                    "mvcc: watcher range is empty",
                                    "mvcc: duplicate watch ID"))
                    .sorted(Comparator.comparingInt(String::length).reversed())
                    .toList();

    /** The errors that promise that nothing was done, although their codes do not. */
    private static final Set<String> WITHOUT_EFFECT =
            Set.of(
                    EtcdError.NO_SPACE.text(),
                    EtcdError.TOO_MANY_REQUESTS.text(),
                    EtcdError.BEHIND.text(),
                    EtcdError.UNHEALTHY.text());

    private static final Map<String, Status> BY_CANCEL_REASON = new HashMap<>();

    static {
        for (EtcdError error : EtcdError.values()) {
            BY_CANCEL_REASON.put(error.asGoStatusText(), error.status());
            BY_CANCEL_REASON.put(error.text(), error.status());
        }
    }

    private KnownErrors() {}

    /** Returns null for an error that is not listed. */
    static @Nullable String textOf(Status status) {
        String description = Objects.requireNonNullElse(status.getDescription(), "");
        for (String text : TEXTS) {
            if (description.startsWith(text)) {
                return text;
            }
        }
        // A shortage of memory names its cause first.
        String busy = EtcdError.TOO_MANY_REQUESTS.text();
        return description.endsWith(busy) ? busy : null;
    }

    /** Returns the status for the reason with which a stream refuses a watcher. */
    static Status ofCancelReason(String reason) {
        return BY_CANCEL_REASON.getOrDefault(
                reason, Status.FAILED_PRECONDITION.withDescription(reason));
    }

    /** Whether a request that ends with this error has certainly had no effect. */
    static boolean isRefusal(Status status) {
        return switch (status.getCode()) {
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED ->
                    true;
            default -> WITHOUT_EFFECT.contains(Objects.requireNonNullElse(textOf(status), ""));
        };
    }
}

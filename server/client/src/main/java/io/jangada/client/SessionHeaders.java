package io.jangada.client;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.api.internal.SessionMetadata;

import org.jspecify.annotations.Nullable;

/** Writes the request headers of a write in a session, and reads the trailers of its errors. */
final class SessionHeaders {

    private SessionHeaders() {}

    static Metadata of(String session, long sequence, long firstIncomplete) {
        Metadata headers = new Metadata();
        headers.put(SessionMetadata.SESSION, session);
        headers.put(SessionMetadata.SEQUENCE, Long.toString(sequence));
        headers.put(SessionMetadata.FIRST_INCOMPLETE, Long.toString(firstIncomplete));
        return headers;
    }

    /** Returns whether the error is the write's outcome, and not only that of one attempt. */
    static boolean isRecorded(Metadata trailers) {
        return "true".equals(trailers.get(SessionMetadata.RECORDED));
    }

    /** Returns the exception for a write that was applied, but whose response is unavailable. */
    static CallException responseUnavailable(Status status, Metadata trailers) {
        AppliedWrite applied = appliedWrite(trailers);
        String message = status.getDescription() + (applied == null ? "" : " (" + applied + ")");
        return new CallException.OutcomeUnknown(status.getCode().name(), message, applied);
    }

    /** Returns null if a proxy has dropped or damaged the trailers. */
    private static @Nullable AppliedWrite appliedWrite(Metadata trailers) {
        String succeeded = trailers.get(SessionMetadata.SUCCEEDED);
        try {
            return new AppliedWrite(
                    Long.parseLong(trailers.get(SessionMetadata.REVISION)),
                    ("true".equals(succeeded) || "false".equals(succeeded))
                            ? Boolean.valueOf(succeeded)
                            : null);
        } catch (NumberFormatException unreadable) {
            return null;
        }
    }
}

package io.jangada.node.internal.session;

import io.jangada.node.SessionOutcome;
import io.jangada.node.session.ResultCodec;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Calls the application's codec, and turns its exceptions and oversized output into responses that
 * are not cached. Stopping instead would stop every member at the same command, and again after
 * each restart, for the sake of a response that may never be asked for. Owned by the apply thread.
 */
final class GuardedCodec<R> {
    private static final System.Logger LOG = System.getLogger(GuardedCodec.class.getName());

    private final ResultCodec<R> codec;
    private final AtomicLong failures;

    GuardedCodec(ResultCodec<R> codec, AtomicLong failures) {
        this.codec = codec;
        this.failures = failures;
    }

    /** Returns the response to cache, or null. */
    @Nullable Bytes encode(long index, R result) {
        try {
            if (!codec.isCacheable(result)) {
                return null;
            }
            Bytes response = codec.encode(result);
            return response.size() > SessionLimits.RESPONSE_BYTES_MAX ? null : copy(response);
        } catch (RuntimeException thrown) {
            onFailure("encode", index, thrown);
            return null;
        }
    }

    Bytes summarize(long index, R result) {
        try {
            Bytes summary = codec.summarize(result);
            if (summary.size() > SessionLimits.SUMMARY_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "a summary must be at most "
                                + SessionLimits.SUMMARY_BYTES_MAX
                                + " bytes, was "
                                + summary.size());
            }
            return copy(summary);
        } catch (RuntimeException thrown) {
            onFailure("summarize", index, thrown);
            return Bytes.EMPTY;
        }
    }

    /** Returns the answer to a retry of {@code request}. */
    SessionOutcome<R> decode(AppliedRequest request) {
        if (request.response != null) {
            try {
                return new SessionOutcome.Applied<>(
                        request.index, codec.decode(request.response), true);
            } catch (RuntimeException thrown) {
                onFailure("decode", request.index, thrown);
            }
        }
        return new SessionOutcome.ResponseUnavailable<>(request.index, request.summary);
    }

    /** The codec may return a slice of a large command, which the table must not keep alive. */
    private static Bytes copy(Bytes bytes) {
        return bytes.isEmpty() ? Bytes.EMPTY : Bytes.owned(bytes.toArray());
    }

    private void onFailure(String method, long index, RuntimeException thrown) {
        if (failures.getAndIncrement() == 0) {
            LOG.log(
                    Level.WARNING,
                    "ResultCodec."
                            + method
                            + " failed for the result at index "
                            + index
                            + "; the command is applied, but a retry may not get its response."
                            + " Further failures are only counted",
                    thrown);
        }
    }
}

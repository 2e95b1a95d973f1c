package io.jangada.node.session;

import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Converts a state machine's results to bytes and back, so that the cluster can answer a retry with
 * the result of the first attempt.
 *
 * <p>The bytes are replicated state. Like the state machine, the codec must be deterministic and
 * the same on all members, and it must read what its earlier releases wrote. The apply thread makes
 * all calls.
 *
 * <p>A {@link RuntimeException} from the codec does not stop the member, and the command stays
 * applied. Its retries get {@link io.jangada.node.SessionOutcome.ResponseUnavailable}, and {@link
 * SessionStats#codecFailures} counts the exception.
 *
 * @param <R> the result type of the state machine
 */
public interface ResultCodec<R> {
    /** Encodes a result. One above {@link SessionLimits#RESPONSE_BYTES_MAX} is not cached. */
    Bytes encode(R result);

    /** Decodes what {@link #encode} returned on this or another member. */
    R decode(Bytes bytes);

    /**
     * Returns what a retry should learn even if the response is not cached, in at most {@link
     * SessionLimits#SUMMARY_BYTES_MAX} bytes. A longer summary counts as a failure of the codec and
     * is replaced by the default, which is empty.
     */
    default Bytes summarize(R result) {
        return Bytes.EMPTY;
    }

    /**
     * Returns whether to encode and cache this result; true by default. Override it to save every
     * member from encoding a result that is far too large.
     */
    default boolean isCacheable(R result) {
        return true;
    }

    /** Returns a codec without summaries that consists of the two functions. */
    static <R> ResultCodec<R> of(Function<R, Bytes> encode, Function<Bytes, R> decode) {
        return new ResultCodec<>() {
            @Override
            public Bytes encode(R result) {
                return encode.apply(result);
            }

            @Override
            public R decode(Bytes bytes) {
                return decode.apply(bytes);
            }
        };
    }

    /** Returns a codec that writes UTF-8, in which an unpaired surrogate becomes {@code ?}. */
    static ResultCodec<String> ofString() {
        return of(Bytes::utf8, Bytes::text);
    }

    /** Returns a codec that writes eight bytes, big-endian. */
    static ResultCodec<Long> ofLong() {
        return of(
                value -> Bytes.owned(ByteBuffer.allocate(Long.BYTES).putLong(value).array()),
                bytes -> bytes.buffer().getLong());
    }

    /** Returns a codec for results that are bytes already. */
    static ResultCodec<Bytes> ofBytes() {
        return of(Function.identity(), Function.identity());
    }
}

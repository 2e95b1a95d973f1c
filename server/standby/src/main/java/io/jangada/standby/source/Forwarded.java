package io.jangada.standby.source;

import io.jangada.kv.Refusal;
import io.jangada.kv.Result;

/** The outcome of a {@link SourceRequest}. A connection yields only the first three. */
public sealed interface Forwarded {
    /**
     * @param ttl the seconds that a queried lease has left, or -1 if it does not exist
     * @param grantedTtl that of a lease that was granted or read, and otherwise 0
     */
    record Answered(Result.Answer result, long ttl, long grantedTtl) implements Forwarded {}

    /**
     * The source's error, as a gRPC status.
     *
     * @param isFence whether it proves that the source took no writes, and so not this one
     */
    record Rejected(int code, String text, boolean isFence) implements Forwarded {}

    /** The request has had no effect, and will have none. */
    record NotSent(String reason) implements Forwarded {}

    /** The request may have had its effect, or may yet have it. */
    record Unknown() implements Forwarded {}

    /** The caller lacks the permission. */
    record Denied(Refusal refusal) implements Forwarded {}

    /** The member has to serve the request itself, as after a promotion. */
    record Own() implements Forwarded {}
}

package io.jangada.frontend.admission;

import io.grpc.Status;

/** What the transports of gRPC and JSON do to keep a response within the member's memory. */
public final class ResponseErrors {
    /** Without the prefix "etcdserver: ", which clients take for a request that had no effect. */
    public static final Status NO_MEMORY =
            Status.RESOURCE_EXHAUSTED.withDescription(
                    "the request was executed, but responses that clients have not read leave this"
                            + " member no memory for its response; a read can be retried");

    /** Even percent-encoded, this fits into the 8 KiB of headers that gRPC's clients accept. */
    private static final int TEXT_CHARACTERS_MAX = 800;

    private ResponseErrors() {}

    /** Cuts the middle out of an error text that quotes a long input. */
    public static String abbreviate(String text) {
        int kept = TEXT_CHARACTERS_MAX / 2;
        return text.length() <= TEXT_CHARACTERS_MAX
                ? text
                : text.substring(0, kept) + "..." + text.substring(text.length() - kept);
    }
}

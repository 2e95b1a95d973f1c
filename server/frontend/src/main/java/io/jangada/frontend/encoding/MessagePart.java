package io.jangada.frontend.encoding;

/**
 * Consecutive fields of a message, which can be written any number of times. A service may send a
 * short part in the place of the protobuf object, if nothing of it has to be read from disk.
 */
public interface MessagePart {
    /** Returns the size in protobuf's encoding, with tags and lengths. */
    long bytes();

    /** Writes the same fields at every call. */
    void writeTo(FieldWriter out);
}

package io.jangada.node.boot;

/** The index and term of a log entry. */
public record LogPosition(long index, long term) {
    /** The position before the first entry. */
    public static final LogPosition START = new LogPosition(0, 0);
}

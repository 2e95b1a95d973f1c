package io.jangada.standby.source;

/** The cluster that a standby follows. Thread-safe. */
public interface Source {
    /** The endpoints, for messages. */
    String name();

    /** Starts to connect to the endpoint whose turn it is, and does not block. */
    SourceConnection connect();
}

package io.jangada.embedded.internal;

/** The names of the library's loggers, which operators set in their logging configuration. */
public final class LoggerNames {
    public static final String MEMBER = "io.jangada.embedded.RaftNode";
    public static final String HOST = "io.jangada.embedded.RaftHost";

    private LoggerNames() {}
}

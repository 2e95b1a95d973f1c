package io.jangada.server.audit;

import java.io.Closeable;
import java.io.IOException;

/** Where the lines of an audit log go. Used by one thread. */
interface AuditOutput extends Closeable {
    /**
     * Appends whole lines: all of them or, if it throws, none. It may be called again after that.
     */
    void append(byte[] lines) throws IOException;
}

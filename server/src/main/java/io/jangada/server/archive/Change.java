package io.jangada.server.archive;

import io.jangada.raft.Bytes;

/**
 * A command of the database, and the moment after it.
 *
 * @param command empty for a <em>mark</em>, which says only that the log has reached the moment
 */
record Change(Moment moment, Bytes command) {
    boolean isMark() {
        return command.isEmpty();
    }
}

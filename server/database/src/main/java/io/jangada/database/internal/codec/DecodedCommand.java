package io.jangada.database.internal.codec;

import io.jangada.kv.Command;

/**
 * A command decoded from a log entry, with the quota that applies to it.
 *
 * @param quotaBytes the storage quota of the member that proposed it
 */
public record DecodedCommand(Command command, long quotaBytes) {}

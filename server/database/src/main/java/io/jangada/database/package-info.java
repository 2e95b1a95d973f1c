/**
 * The key-value store of {@code io.jangada.kv} as a replicated state machine.
 *
 * <p>Start with {@link Database}, which applies log entries to the store, and {@link
 * DurableDatabase}, which keeps that store on disk. {@link Commands} encodes a command as a log
 * entry, and an entry that cannot be decoded throws {@link MalformedCommand}. {@link StoreImage}
 * encodes a snapshot, and {@code StoreRestorer} restores one. {@code database/DESIGN.md} gives both
 * formats.
 */
@NullMarked
package io.jangada.database;

import io.jangada.database.internal.codec.MalformedCommand;

import org.jspecify.annotations.NullMarked;

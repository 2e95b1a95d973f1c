package io.jangada.kv;

/**
 * Compacts the history: afterwards {@code revision} can still be read, but no older one. The result
 * is a {@link Result.CompactResult}.
 */
public record Compact(long revision) implements Command {}

package io.jangada.kv;

/**
 * Clears the quota alarm (etcd's NOSPACE). If the store is still full, the next command that would
 * grow it raises the alarm again. The result is a {@link Result.Done}.
 */
public record Disarm() implements Command {}

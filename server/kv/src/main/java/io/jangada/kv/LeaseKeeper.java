package io.jangada.kv;

/**
 * A fencing token for lease expiry: names the one leader that tracks lease time from this log entry
 * on. Later expiries and checkpoints from an earlier keeper are rejected with {@link
 * Refusal#NOT_KEEPER}. The result is a {@link Result.Done}.
 *
 * @param id unique to this keeper; not 0
 */
public record LeaseKeeper(long id) implements Command {}

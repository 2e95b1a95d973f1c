package io.jangada.server.etcd.state;

import io.jangada.kv.Refusal;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * The log entry that takes the place of a session's request which failed the quota or permission
 * check before the log. If an earlier attempt was applied, the node answers with that attempt's
 * result. Otherwise the refusal becomes the request's outcome. Only sessions use the entry.
 */
public final class RejectedRequest {
    /** The first of the entry's two bytes; see {@link PublishAttributes} for other tags. */
    private static final byte TAG = (byte) 0xA5;

    public static final Bytes NO_SPACE = Bytes.owned(new byte[] {TAG, 1});
    private static final Bytes PERMISSION_DENIED = Bytes.owned(new byte[] {TAG, 2});

    private RejectedRequest() {}

    /** Returns null if no entry stands for {@code refusal}. */
    public static @Nullable Bytes encode(Refusal refusal) {
        return switch (refusal) {
            case NO_SPACE -> NO_SPACE;
            case PERMISSION_DENIED -> PERMISSION_DENIED;
            default -> null;
        };
    }

    static boolean matches(Bytes command) {
        return !command.isEmpty() && command.at(0) == TAG;
    }

    static Refusal decode(Bytes command) {
        if (command.equals(NO_SPACE)) {
            return Refusal.NO_SPACE;
        }
        if (command.equals(PERMISSION_DENIED)) {
            return Refusal.PERMISSION_DENIED;
        }
        throw new IllegalArgumentException("the entry of a rejected request is malformed");
    }
}

package io.jangada.node.internal.wal;

import io.jangada.node.storage.Payload;

import org.jspecify.annotations.Nullable;

/**
 * The type of a write-ahead log record. The codes are part of the on-disk format, and the names
 * appear in messages.
 */
public enum WalRecordType {
    /** An entry without a command. */
    NO_OP(1),
    /** An entry with a command. */
    COMMAND(2),
    /** An entry with a configuration. */
    CONFIGURATION(3),
    /** Truncates the log so that it ends at {@code index}. */
    TRUNCATE(16),
    /**
     * Proves the fsync of earlier batches. {@code index} is a sequence number that the vote file
     * has reached, and {@code term} is the boot epoch.
     */
    MARK(17),
    /**
     * A placeholder for a corrupt entry that may have been acknowledged; the payload is the entry's
     * size.
     */
    FAULTY(18),
    /** Marks the entries from {@code index} on as suspect, until they are replaced or truncated. */
    SUSPECT(19),
    /** Empties the log, which continues after {@code index} and {@code term}. */
    RESET(20);

    private static final WalRecordType[] ALL = values();

    private final int code;

    WalRecordType(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    public boolean isEntry() {
        return this == NO_OP || this == COMMAND || this == CONFIGURATION || this == FAULTY;
    }

    /** The kind of the entry that a record of this type holds; null if it holds none. */
    public Payload.@Nullable Kind kind() {
        return switch (this) {
            case NO_OP -> Payload.Kind.NO_OP;
            case COMMAND -> Payload.Kind.COMMAND;
            case CONFIGURATION -> Payload.Kind.CONFIGURATION;
            case TRUNCATE, MARK, FAULTY, SUSPECT, RESET -> null;
        };
    }

    static @Nullable WalRecordType of(int code) {
        for (WalRecordType type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }

    static WalRecordType of(Payload.Kind kind) {
        return switch (kind) {
            case NO_OP -> NO_OP;
            case COMMAND -> COMMAND;
            case CONFIGURATION -> CONFIGURATION;
        };
    }
}

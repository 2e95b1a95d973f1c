package io.jangada.node.internal.wal;

/** What a log record holds and where it is, as both its header and its identifier say. */
public interface WalRecordMetadata {
    long ordinal();

    WalRecordType type();

    long index();

    long term();

    int offset();

    int length();

    /** The offset of the next record in the batch. */
    default int end() {
        return offset() + WalRecordHeader.recordBytes(length());
    }
}

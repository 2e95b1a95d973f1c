package io.jangada.client;

import com.google.protobuf.ByteString;

import java.util.HexFormat;
import java.util.Locale;

/** The file format of a backup. {@code jangada snapshot restore} reads both. */
public enum BackupFormat {
    /** etcd's snapshot file, which etcd's tools can inspect and restore. */
    ETCD(16, "edda0ced"),

    /** Jangada's own format, which is smaller. */
    JANGADA(0, "6a616e6761646142");

    private final int magicOffset;
    private final String magicHex;

    BackupFormat(int magicOffset, String magicHex) {
        this.magicOffset = magicOffset;
        this.magicHex = magicHex;
    }

    /** Whether the first chunk of a download has this format's magic number. */
    boolean matches(ByteString firstChunk) {
        return firstChunk.size() >= magicOffset
                && firstChunk
                        .substring(magicOffset)
                        .startsWith(ByteString.copyFrom(HexFormat.of().parseHex(magicHex)));
    }

    /** The spelling of {@code --backup-format}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

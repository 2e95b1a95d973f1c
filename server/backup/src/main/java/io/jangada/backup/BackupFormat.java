package io.jangada.backup;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The choice of a backup's file format. */
public enum BackupFormat {
    /** {@link #ETCD}, or {@link #JANGADA} if etcd's format cannot hold the store. */
    AUTO,

    /** etcd's snapshot file, which etcd and Jangada both restore. */
    ETCD,

    /** Jangada's own format, which is smaller. */
    JANGADA;

    /** The spellings of all formats. */
    public static List<String> names() {
        return Arrays.stream(values()).map(BackupFormat::toString).toList();
    }

    /** Returns the format that is spelled {@code name}, or null if there is none. */
    public static @Nullable BackupFormat named(String name) {
        int at = names().indexOf(name);
        return at < 0 ? null : values()[at];
    }

    /** The spelling in flags and metadata. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

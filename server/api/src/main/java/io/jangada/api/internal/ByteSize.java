package io.jangada.api.internal;

import java.util.Locale;

/**
 * Formats sizes as etcdctl and etcdutl do.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class ByteSize {
    private ByteSize() {}

    /** Formats a size in decimal units with at least two digits: {@code 25 kB}, {@code 6.4 MB}. */
    public static String format(long bytes) {
        String[] units = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
        if (bytes < 10) {
            return bytes + " B";
        }
        int unit = (int) Math.floor(Math.log((double) bytes) / Math.log(1000));
        double value = Math.floor((double) bytes / Math.pow(1000, unit) * 10 + 0.5) / 10;
        return value < 10
                ? String.format(Locale.ROOT, "%.1f %s", value, units[unit])
                : (long) Math.rint(value) + " " + units[unit];
    }
}

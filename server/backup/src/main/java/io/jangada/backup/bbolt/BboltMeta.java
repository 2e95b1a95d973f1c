package io.jangada.backup.bbolt;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The contents of a valid meta page.
 *
 * @param pageCount the number of pages in the database; the file may be longer
 */
record BboltMeta(int pageBytes, long rootPage, long pageCount, long transaction) {
    static final int PAGE_BYTES_MIN = 512;
    static final int PAGE_BYTES_MAX = 1 << 20;

    /**
     * Decodes {@link BboltFormat#META_BYTES} bytes; returns null if they are no valid meta page.
     */
    static @Nullable BboltMeta decode(ByteBuffer page) {
        int pageBytes = page.getInt(BboltFormat.META_PAGE_SIZE_OFFSET);
        boolean valid =
                page.getInt(BboltFormat.META_MAGIC_OFFSET) == BboltFormat.MAGIC
                        && page.getInt(BboltFormat.META_VERSION_OFFSET) == BboltFormat.VERSION
                        && page.getLong(BboltFormat.META_CHECKSUM_OFFSET)
                                == BboltFormat.metaChecksum(page)
                        && pageBytes >= PAGE_BYTES_MIN
                        && pageBytes <= PAGE_BYTES_MAX
                        && Integer.bitCount(pageBytes) == 1;
        return valid
                ? new BboltMeta(
                        pageBytes,
                        page.getLong(BboltFormat.META_ROOT_OFFSET),
                        page.getLong(BboltFormat.META_PAGE_COUNT_OFFSET),
                        page.getLong(BboltFormat.META_TRANSACTION_OFFSET))
                : null;
    }
}

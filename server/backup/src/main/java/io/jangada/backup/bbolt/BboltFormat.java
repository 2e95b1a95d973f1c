package io.jangada.backup.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The layout of a bbolt file, format version 2. Sizes and offsets are in bytes.
 *
 * <p>The file is an array of pages. Pages 0 and 1 are meta pages, of which the valid one with the
 * higher transaction ID counts. It names the root of a B+tree whose values are the buckets, and
 * each bucket is a B+tree of its own.
 *
 * <pre>
 * page header     page ID (8), flags (2), element count (2), overflow pages that follow (4)
 * branch element  key position (4), key size (4), child page ID (8)
 * leaf element    flags (4), key position (4), key size (4), value size (4)
 * bucket value    root page ID (8), sequence (8); if the root is 0, a leaf page follows inline
 * </pre>
 *
 * <p>The elements follow the page header. A key's position counts from the start of its element,
 * and a value follows its key.
 */
public final class BboltFormat {
    /** bbolt uses the machine's byte order. This is that of x86-64, ARM and ppc64le. */
    public static final ByteOrder BYTE_ORDER = ByteOrder.LITTLE_ENDIAN;

    public static final int MAGIC = 0xED0CDAED;
    public static final int VERSION = 2;

    /** The page size of most files. bbolt takes the operating system's. */
    public static final int DEFAULT_PAGE_BYTES = 4096;

    public static final int META_PAGES = 2;
    public static final int KEY_BYTES_MAX = 32_768;

    public static final int PAGE_HEADER_BYTES = 16;
    public static final int PAGE_ID_OFFSET = 0;
    public static final int PAGE_FLAGS_OFFSET = 8;
    public static final int PAGE_COUNT_OFFSET = 10;
    public static final int PAGE_OVERFLOW_OFFSET = 12;

    public static final short BRANCH_PAGE = 0x01;
    public static final short LEAF_PAGE = 0x02;
    public static final short META_PAGE = 0x04;
    public static final short FREELIST_PAGE = 0x10;

    /** The size of a branch element and of a leaf element. */
    public static final int ELEMENT_BYTES = 16;

    /** The flag of a leaf element whose value is a bucket. */
    public static final int BUCKET_ELEMENT = 0x01;

    public static final int BUCKET_HEADER_BYTES = 16;

    // The fields of a meta page, as offsets from the start of the page.
    public static final int META_MAGIC_OFFSET = 16;
    public static final int META_VERSION_OFFSET = 20;
    public static final int META_PAGE_SIZE_OFFSET = 24;
    public static final int META_ROOT_OFFSET = 32;
    public static final int META_FREELIST_OFFSET = 48;
    public static final int META_PAGE_COUNT_OFFSET = 56;
    public static final int META_TRANSACTION_OFFSET = 64;
    public static final int META_CHECKSUM_OFFSET = 72;

    /** The used part of a meta page, including the page header. */
    public static final int META_BYTES = 80;

    private static final long FNV_OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private BboltFormat() {}

    /**
     * Returns the checksum of the meta page that starts at index 0 of {@code page}: the 64-bit
     * FNV-1a hash of the fields between the page header and the checksum.
     */
    public static long metaChecksum(ByteBuffer page) {
        long hash = FNV_OFFSET_BASIS;
        for (int i = META_MAGIC_OFFSET; i < META_CHECKSUM_OFFSET; i++) {
            hash = (hash ^ Byte.toUnsignedInt(page.get(i))) * FNV_PRIME;
        }
        return hash;
    }
}

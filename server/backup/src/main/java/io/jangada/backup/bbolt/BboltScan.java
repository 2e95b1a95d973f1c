package io.jangada.backup.bbolt;

import static io.jangada.backup.bbolt.BboltFormat.BUCKET_HEADER_BYTES;
import static io.jangada.backup.bbolt.BboltFormat.ELEMENT_BYTES;
import static io.jangada.backup.bbolt.BboltFormat.PAGE_HEADER_BYTES;

import io.jangada.backup.bbolt.BboltReader.Entry;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Predicate;

/**
 * One depth-first walk over the buckets of a bbolt file.
 *
 * <p>Pages have no checksums, so the walk checks all that bbolt's writer guarantees: a page states
 * its own ID and has one parent, its keys and values follow its elements without gaps, and keys
 * ascend. No byte is therefore read for two records.
 */
final class BboltScan {
    /** A branch page has at least two children, so no real tree comes near this. */
    static final int DEPTH_MAX = 64;

    /** How much of a page and its overflow is read at once. The rest is read record by record. */
    private static final int READ_AHEAD_BYTES = 1 << 16;

    private final BboltReader reader;
    private final BboltMeta meta;
    private final BitSet visited = new BitSet();

    BboltScan(BboltReader reader) {
        this.reader = reader;
        this.meta = reader.meta();
    }

    /**
     * A page with its overflow, or a page that is inline in a bucket's value.
     *
     * @param head its first bytes, at least the header
     */
    private record Page(long offset, long bytes, ByteBuffer head) {}

    private interface LeafHandler {
        void accept(Entry entry, boolean isBucket) throws IOException;
    }

    void run(Predicate<String> buckets, BboltReader.Visitor visitor) throws IOException {
        Tree root =
                new Tree((bucket, isBucket) -> {
                    if (!isBucket) {
                        throw reader.damaged(bucket.offset(), "a record is outside any bucket");
                    }
                    String name =
                            StandardCharsets.ISO_8859_1.decode(bucket.key().slice()).toString();
                    if (buckets.test(name)) {
                        visitor.bucket(name);
                        walkBucket(name, bucket, visitor);
                    }
                });
        root.walk(page(meta.rootPage(), reader.metaOffset() + BboltFormat.META_ROOT_OFFSET), 0);
    }

    private void walkBucket(String name, Entry bucket, BboltReader.Visitor visitor)
            throws IOException {
        Tree tree =
                new Tree((entry, isBucket) -> {
                    if (isBucket) {
                        throw reader.damaged(entry.offset(), "a bucket is nested in another");
                    }
                    visitor.entry(name, entry);
                });
        ByteBuffer value = bucket.value().slice().order(BboltFormat.BYTE_ORDER);
        long offset = bucket.valueOffset();
        int inlineBytes = value.limit() - BUCKET_HEADER_BYTES;
        if (inlineBytes == 0) {
            tree.walk(page(value.getLong(0), offset), 0);
        } else if (inlineBytes >= PAGE_HEADER_BYTES && value.getLong(0) == 0) {
            ByteBuffer inline = value.slice(BUCKET_HEADER_BYTES, inlineBytes);
            tree.walk(new Page(offset + BUCKET_HEADER_BYTES, inlineBytes, inline), 0);
        } else {
            throw reader.damaged(offset, "a bucket's header is corrupt");
        }
    }

    /** Reads page {@code id}, which the bytes at {@code referenceOffset} name. */
    private Page page(long id, long referenceOffset) throws IOException {
        if (id < BboltFormat.META_PAGES || id >= meta.pageCount()) {
            throw reader.damaged(
                    referenceOffset,
                    "page %s is not among the data pages, 2 to %d"
                            .formatted(Long.toUnsignedString(id), meta.pageCount() - 1));
        }
        long offset = id * meta.pageBytes();
        ByteBuffer head = reader.read(offset, meta.pageBytes()).order(BboltFormat.BYTE_ORDER);
        long statedId = head.getLong(BboltFormat.PAGE_ID_OFFSET);
        if (statedId != id) {
            throw reader.damaged(
                    offset,
                    "page %d has the header of page %s"
                            .formatted(id, Long.toUnsignedString(statedId)));
        }
        long pages = 1 + Integer.toUnsignedLong(head.getInt(BboltFormat.PAGE_OVERFLOW_OFFSET));
        if (pages > meta.pageCount() - id) {
            throw reader.damaged(offset, "page " + id + " overflows the end of the database");
        }
        for (int each = (int) id; each < id + pages; each++) {
            if (visited.get(each)) {
                throw reader.damaged(referenceOffset, "page " + each + " is referenced twice");
            }
            visited.set(each);
        }
        long bytes = pages * meta.pageBytes();
        int readAhead = (int) Math.min(bytes, READ_AHEAD_BYTES);
        return new Page(
                offset, bytes, readAhead > head.limit() ? reader.read(offset, readAhead) : head);
    }

    private ByteBuffer slice(Page page, long start, int size) throws IOException {
        return start + size <= page.head.limit()
                ? page.head.slice((int) start, size)
                : reader.read(page.offset + start, size);
    }

    /** The walk over one B+tree. */
    private final class Tree {
        private final LeafHandler handler;
        private byte[] previousKey = {};

        Tree(LeafHandler handler) {
            this.handler = handler;
        }

        void walk(Page page, int depth) throws IOException {
            ByteBuffer header = slice(page, 0, PAGE_HEADER_BYTES).order(BboltFormat.BYTE_ORDER);
            short flags = header.getShort(BboltFormat.PAGE_FLAGS_OFFSET);
            boolean isLeaf = flags == BboltFormat.LEAF_PAGE;
            if (!isLeaf && flags != BboltFormat.BRANCH_PAGE) {
                throw reader.damaged(
                        page.offset,
                        "expected a branch or leaf page, found type %#x".formatted(flags));
            }
            if (depth >= DEPTH_MAX) {
                throw reader.damaged(page.offset, "a tree has more than " + DEPTH_MAX + " levels");
            }
            int count = Short.toUnsignedInt(header.getShort(BboltFormat.PAGE_COUNT_OFFSET));
            long dataStart = PAGE_HEADER_BYTES + (long) count * ELEMENT_BYTES;
            boolean mayBeEmpty = isLeaf && depth == 0;
            if (dataStart > page.bytes || (count == 0 && !mayBeEmpty)) {
                throw reader.damaged(page.offset, "a page has an invalid element count, " + count);
            }
            ByteBuffer elements = slice(page, 0, (int) dataStart).order(BboltFormat.BYTE_ORDER);
            long next = dataStart;
            for (int at = PAGE_HEADER_BYTES; at < dataStart; at += ELEMENT_BYTES) {
                int fields = isLeaf ? at + Integer.BYTES : at;
                long start = at + Integer.toUnsignedLong(elements.getInt(fields));
                int keyBytes = elements.getInt(fields + Integer.BYTES);
                int valueBytes = isLeaf ? elements.getInt(fields + 2 * Integer.BYTES) : 0;
                checkElement(page, at, start == next, keyBytes, valueBytes, page.bytes - start);
                if (isLeaf) {
                    Entry entry =
                            new Entry(
                                    page.offset + start,
                                    slice(page, start, keyBytes),
                                    slice(page, start + keyBytes, valueBytes));
                    checkOrder(entry);
                    handler.accept(entry, (elements.getInt(at) & BboltFormat.BUCKET_ELEMENT) != 0);
                } else {
                    int child = at + 2 * Integer.BYTES;
                    walk(page(elements.getLong(child), page.offset + child), depth + 1);
                }
                next = start + keyBytes + valueBytes;
            }
        }

        private void checkElement(
                Page page, int at, boolean adjacent, int keyBytes, int valueBytes, long bytesLeft)
                throws IOException {
            long offset = page.offset + at;
            if (!adjacent) {
                throw reader.damaged(
                        offset, "an element's position does not match the page's count and sizes");
            }
            if (keyBytes <= 0
                    || keyBytes > BboltFormat.KEY_BYTES_MAX
                    || valueBytes < 0
                    || (long) keyBytes + valueBytes > bytesLeft) {
                throw reader.damaged(offset, "an element has an invalid key size or value size");
            }
            if (valueBytes > BboltReader.VALUE_BYTES_MAX) {
                throw reader.damaged(
                        offset,
                        "a value has %d bytes, and the limit is %d"
                                .formatted(valueBytes, BboltReader.VALUE_BYTES_MAX));
            }
        }

        private void checkOrder(Entry entry) throws IOException {
            byte[] key = new byte[entry.key().limit()];
            entry.key().get(0, key);
            if (Arrays.compareUnsigned(previousKey, key) >= 0) {
                throw reader.damaged(entry.offset(), "keys are out of order");
            }
            previousKey = key;
        }
    }
}

package io.jangada.backup.bbolt;

import static io.jangada.backup.bbolt.BboltFormat.DEFAULT_PAGE_BYTES;
import static io.jangada.backup.bbolt.BboltFormat.ELEMENT_BYTES;
import static io.jangada.backup.bbolt.BboltFormat.PAGE_HEADER_BYTES;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;

/** Encodes leaf and branch pages, and gives them consecutive IDs. */
final class PageEncoder {
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocate(DEFAULT_PAGE_BYTES).asReadOnlyBuffer();

    /**
     * An element of a page.
     *
     * @param entry in a branch, the first key in the child, without a value
     * @param childOrFlags the child's page ID in a branch, and the element's flags in a leaf
     */
    record Element(BboltWriter.Entry entry, long childOrFlags) {
        /** The bytes that this takes in its page. */
        int bytes() {
            return ELEMENT_BYTES + entry.key().length + entry.valueBytes();
        }
    }

    private final @Nullable Queue<ByteBuffer> out;
    private long nextPageId;

    /**
     * @param out receives the bytes of the pages, in order; null if they are only counted
     */
    PageEncoder(long firstPageId, @Nullable Queue<ByteBuffer> out) {
        this.nextPageId = firstPageId;
        this.out = out;
    }

    long nextPageId() {
        return nextPageId;
    }

    /** Rounds {@code bytes} up to whole pages. */
    static int roundUp(int bytes) {
        return Math.ceilDiv(bytes, DEFAULT_PAGE_BYTES) * DEFAULT_PAGE_BYTES;
    }

    /**
     * Writes one page of {@code bytes} with as many overflow pages as it needs, and returns its ID.
     */
    long write(short flags, List<Element> elements, int bytes) {
        long id = nextPageId;
        int pages = roundUp(bytes) / DEFAULT_PAGE_BYTES;
        nextPageId += pages;
        if (out == null) {
            return id;
        }
        ByteBuffer head =
                ByteBuffer.allocate(PAGE_HEADER_BYTES + ELEMENT_BYTES * elements.size())
                        .order(BboltFormat.BYTE_ORDER)
                        .position(PAGE_HEADER_BYTES);
        int end = head.capacity();
        for (Element element : elements) {
            int keyPosition = end - head.position();
            int keyBytes = element.entry.key().length;
            if (flags == BboltFormat.LEAF_PAGE) {
                head.putInt((int) element.childOrFlags)
                        .putInt(keyPosition)
                        .putInt(keyBytes)
                        .putInt(element.entry.valueBytes());
            } else {
                head.putInt(keyPosition).putInt(keyBytes).putLong(element.childOrFlags);
            }
            end += element.bytes() - ELEMENT_BYTES;
        }
        out.add(
                head.putLong(BboltFormat.PAGE_ID_OFFSET, id)
                        .putShort(BboltFormat.PAGE_FLAGS_OFFSET, flags)
                        .putShort(BboltFormat.PAGE_COUNT_OFFSET, (short) elements.size())
                        .putInt(BboltFormat.PAGE_OVERFLOW_OFFSET, pages - 1)
                        .flip());
        for (Element element : elements) {
            out.add(ByteBuffer.wrap(element.entry.key()));
            out.add(ByteBuffer.wrap(element.entry.value()));
        }
        out.add(ZEROS.slice(0, roundUp(end) - end));
        return id;
    }
}

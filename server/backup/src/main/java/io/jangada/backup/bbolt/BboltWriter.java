package io.jangada.backup.bbolt;

import static io.jangada.backup.bbolt.BboltFormat.BYTE_ORDER;
import static io.jangada.backup.bbolt.BboltFormat.DEFAULT_PAGE_BYTES;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.AbstractIterator;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;

/**
 * Produces a bbolt file from sorted entries, front to back and on demand. It holds one unfinished
 * page for each level of a tree, and never copies a value.
 *
 * <p>The file starts with the meta pages, which name its size and its last page. The constructor
 * therefore walks all entries once to lay out the file, and each iterator reads them again.
 */
public final class BboltWriter implements Iterable<ByteBuffer> {
    private static final long FREELIST_PAGE_ID = BboltFormat.META_PAGES;

    /**
     * A key and its value.
     *
     * @param key not empty
     * @param value may be empty in a layout, which needs only {@code valueBytes}
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Entry(byte[] key, int valueBytes, byte[] value) {
        public static Entry of(byte[] key, byte[] value) {
            return new Entry(key, value.length, value);
        }
    }

    /**
     * A top-level bucket.
     *
     * @param name each character is one byte, as in ISO 8859-1
     * @param entries ascending by the unsigned bytes of their keys, and the same in every iteration
     * @param layout the same keys and value sizes
     */
    public record Bucket(String name, Iterable<Entry> entries, Iterable<Entry> layout) {
        public Bucket(String name, Iterable<Entry> entries) {
            this(name, entries, entries);
        }
    }

    private final List<Bucket> buckets;
    private final long rootPageId;
    private final long pageCount;

    /**
     * Lays out a file with these buckets, in time proportional to the number of entries.
     *
     * @param onEntry runs for each entry of the layout, and may throw to give up
     * @throws IllegalArgumentException if a key is empty, repeated or out of order
     */
    public BboltWriter(List<Bucket> buckets, Runnable onEntry) {
        this.buckets = buckets.stream().sorted(Comparator.comparing(Bucket::name)).toList();
        FileIterator dryRun = new FileIterator(/* writes= */ false);
        while (dryRun.advance()) {
            onEntry.run();
        }
        this.rootPageId = dryRun.rootId;
        this.pageCount = dryRun.pages.nextPageId();
    }

    /** The size of the file. */
    public long bytes() {
        return pageCount * DEFAULT_PAGE_BYTES;
    }

    /** Returns the file as consecutive buffers, which the caller may consume but not modify. */
    @Override
    public Iterator<ByteBuffer> iterator() {
        FileIterator file = new FileIterator(/* writes= */ true);
        for (int id = 0; id < BboltFormat.META_PAGES; id++) {
            file.ready.add(metaPage(id));
        }
        file.ready.add(newPage(FREELIST_PAGE_ID, BboltFormat.FREELIST_PAGE));
        return file;
    }

    private ByteBuffer metaPage(long id) {
        ByteBuffer page =
                newPage(id, BboltFormat.META_PAGE)
                        .putInt(BboltFormat.META_MAGIC_OFFSET, BboltFormat.MAGIC)
                        .putInt(BboltFormat.META_VERSION_OFFSET, BboltFormat.VERSION)
                        .putInt(BboltFormat.META_PAGE_SIZE_OFFSET, DEFAULT_PAGE_BYTES)
                        .putLong(BboltFormat.META_ROOT_OFFSET, rootPageId)
                        .putLong(BboltFormat.META_FREELIST_OFFSET, FREELIST_PAGE_ID)
                        .putLong(BboltFormat.META_PAGE_COUNT_OFFSET, pageCount)
                        // bbolt writes transaction N to meta page N mod 2.
                        .putLong(BboltFormat.META_TRANSACTION_OFFSET, id);
        return page.putLong(BboltFormat.META_CHECKSUM_OFFSET, BboltFormat.metaChecksum(page));
    }

    private static ByteBuffer newPage(long id, short flags) {
        return ByteBuffer.allocate(DEFAULT_PAGE_BYTES)
                .order(BYTE_ORDER)
                .putLong(BboltFormat.PAGE_ID_OFFSET, id)
                .putShort(BboltFormat.PAGE_FLAGS_OFFSET, flags);
    }

    /** Builds the tree of each bucket in turn, and then the root tree that lists them. */
    private final class FileIterator extends AbstractIterator<ByteBuffer> {
        private final Function<Bucket, Iterable<Entry>> source;
        private final Queue<ByteBuffer> ready = new ArrayDeque<>();
        private final PageEncoder pages;
        private final TreeBuilder root;
        private final Queue<Bucket> unwritten = new ArrayDeque<>(buckets);

        /** The tree of the first unwritten bucket, and its remaining entries. */
        private TreeBuilder tree;

        private Iterator<Entry> entries;

        /** The ID of the root tree's root page; 0 until that is written. */
        private long rootId;

        FileIterator(boolean writes) {
            this.source = writes ? Bucket::entries : Bucket::layout;
            this.pages = new PageEncoder(FREELIST_PAGE_ID + 1, writes ? ready : null);
            this.root = new TreeBuilder(pages, BboltFormat.BUCKET_ELEMENT);
            this.tree = new TreeBuilder(pages, 0);
            this.entries = nextEntries();
        }

        private Iterator<Entry> nextEntries() {
            Bucket next = unwritten.peek();
            return next == null ? Collections.emptyIterator() : source.apply(next).iterator();
        }

        /** Adds one entry or finishes one tree. Returns false once the file is complete. */
        boolean advance() {
            if (entries.hasNext()) {
                tree.add(entries.next());
            } else if (!unwritten.isEmpty()) {
                ByteBuffer header =
                        ByteBuffer.allocate(BboltFormat.BUCKET_HEADER_BYTES)
                                .order(BYTE_ORDER)
                                .putLong(0, tree.finish());
                root.add(Entry.of(unwritten.remove().name().getBytes(ISO_8859_1), header.array()));
                tree = new TreeBuilder(pages, 0);
                entries = nextEntries();
            } else if (rootId == 0) {
                rootId = root.finish();
            } else {
                return false;
            }
            return true;
        }

        @Override
        protected @Nullable ByteBuffer computeNext() {
            while (ready.isEmpty()) {
                if (!advance()) {
                    if (rootId != rootPageId || pages.nextPageId() != pageCount) {
                        throw new IllegalStateException(
                                "the entries have changed since the file was laid out");
                    }
                    return endOfData();
                }
            }
            return ready.remove();
        }
    }
}

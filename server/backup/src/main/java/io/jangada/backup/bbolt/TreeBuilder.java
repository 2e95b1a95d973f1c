package io.jangada.backup.bbolt;

import io.jangada.backup.bbolt.PageEncoder.Element;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Bulk-loads one B+tree from the bottom up. A page is written as soon as it is full, so children
 * precede their parents and the root comes last.
 */
final class TreeBuilder {
    /**
     * A page is not full while more than one part in this many is unused; it grows by an overflow
     * page instead. Otherwise values of just over half a page would double the file, which counts
     * against etcd's quota.
     */
    private static final int UNUSED_PARTS = 8;

    private final PageEncoder pages;
    private final int leafFlags;
    private final Level leaves = new Level(BboltFormat.LEAF_PAGE, 1);
    private byte[] lastKey = {};

    /**
     * @param leafFlags the flags of every leaf element
     */
    TreeBuilder(PageEncoder pages, int leafFlags) {
        this.pages = pages;
        this.leafFlags = leafFlags;
    }

    void add(BboltWriter.Entry entry) {
        if (Arrays.compareUnsigned(lastKey, entry.key()) >= 0) {
            throw new IllegalArgumentException(
                    "the keys of a bbolt bucket must ascend, and not be empty");
        }
        lastKey = entry.key();
        leaves.add(new Element(entry, leafFlags));
    }

    /** Writes the remaining pages, and returns the ID of the root. */
    long finish() {
        return leaves.finish();
    }

    /** The unwritten elements at one height of the tree. */
    private final class Level {
        private final short pageFlags;

        /** The fewest elements in a page. bbolt requires two children of every branch. */
        private final int elementsMin;

        private final List<Element> pending = new ArrayList<>();

        /** The size of a page with all pending elements. */
        private int bytes = BboltFormat.PAGE_HEADER_BYTES;

        private @Nullable Level parent;

        Level(short pageFlags, int elementsMin) {
            this.pageFlags = pageFlags;
            this.elementsMin = elementsMin;
        }

        /** A page is written only if enough elements remain for the next, which may be the last. */
        void add(Element element) {
            pending.add(element);
            bytes += element.bytes();
            int count = pending.size() - elementsMin;
            if (count < elementsMin) {
                return;
            }
            int used = bytes;
            for (int i = count; i < pending.size(); i++) {
                used -= pending.get(i).bytes();
            }
            int capacity = PageEncoder.roundUp(used);
            int unused = capacity - used;
            if (pending.get(count).bytes() > unused && unused <= capacity / UNUSED_PARTS) {
                writeChild(pending.subList(0, count), used);
                bytes -= used - BboltFormat.PAGE_HEADER_BYTES;
            }
        }

        /** Writes {@code elements} as a child of the level above, and removes them. */
        private Level writeChild(List<Element> elements, int pageBytes) {
            if (parent == null) {
                parent = new Level(BboltFormat.BRANCH_PAGE, 2);
            }
            var firstKey = BboltWriter.Entry.of(elements.getFirst().entry().key(), new byte[0]);
            parent.add(new Element(firstKey, pages.write(pageFlags, elements, pageBytes)));
            elements.clear();
            return parent;
        }

        long finish() {
            return parent == null
                    ? pages.write(pageFlags, pending, bytes)
                    : writeChild(pending, bytes).finish();
        }
    }
}

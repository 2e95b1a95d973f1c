package io.jangada.kv.internal.lease;

import io.jangada.kv.Lease;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * An immutable list of leases, ordered by id, in about 35 bytes each. It is a copy-on-write B+ tree
 * whose leaves are arrays of numbers, so a snapshot or a listing copies nothing.
 */
public final class SortedLeases extends AbstractList<Lease> {
    public static final SortedLeases EMPTY = new SortedLeases(new Leaf(new long[0]));

    /** The most leases of a leaf, and children of a branch. */
    private static final int WIDTH_MAX = 32;

    /** The fewest, except in the root. */
    private static final int WIDTH_MIN = WIDTH_MAX / 4;

    private final Node root;

    private SortedLeases(Node root) {
        this.root = root;
    }

    public @Nullable Lease find(long id) {
        Node node = root;
        while (node instanceof Branch branch) {
            node = branch.children[branch.childFor(id)];
        }
        Leaf leaf = (Leaf) node;
        int index = leaf.search(id);
        return index < 0 ? null : leaf.get(index);
    }

    /** Visits the leases with a grant number above {@code number}, and skips older subtrees. */
    public void forEachGrantedAfter(long number, Consumer<Lease> action) {
        forEachGrantedAfter(root, number, action);
    }

    private static void forEachGrantedAfter(Node node, long number, Consumer<Lease> action) {
        if (node.newestNumber <= number) {
            return;
        }
        for (int i = 0; i < node.width(); i++) {
            if (node instanceof Branch branch) {
                forEachGrantedAfter(branch.children[i], number, action);
            } else {
                Lease lease = ((Leaf) node).get(i);
                if (lease.number() > number) {
                    action.accept(lease);
                }
            }
        }
    }

    /** Returns these leases with {@code lease} added, or in the place of the one with its id. */
    public SortedLeases with(Lease lease) {
        long[] row = {lease.id(), lease.number(), lease.ttl(), lease.remaining()};
        return withRoot(root.replace(lease.id(), row));
    }

    public SortedLeases without(long id) {
        return withRoot(root.replace(id, new long[0]));
    }

    private static SortedLeases withRoot(Node root) {
        if (root.width() > WIDTH_MAX) {
            return new SortedLeases(new Branch(root.splitIfTooWide()));
        }
        return new SortedLeases(
                root instanceof Branch branch && branch.width() == 1 ? branch.children[0] : root);
    }

    @Override
    public int size() {
        return root.size;
    }

    @Override
    public Lease get(int index) {
        Cursor cursor = new Cursor();
        cursor.index = Objects.checkIndex(index, size());
        return cursor.next();
    }

    @Override
    public Iterator<Lease> iterator() {
        return new Cursor();
    }

    /** The number of leaves, which decides the memory beyond 32 bytes for each lease. */
    int leafCount() {
        return leafCount(root);
    }

    private static int leafCount(Node node) {
        return node instanceof Branch branch
                ? Arrays.stream(branch.children).mapToInt(SortedLeases::leafCount).sum()
                : 1;
    }

    /** Descends from the root once for each leaf. */
    private final class Cursor implements Iterator<Lease> {
        private int index;
        private Leaf leaf = (Leaf) EMPTY.root;
        private int leafStart;

        @Override
        public boolean hasNext() {
            return index < root.size;
        }

        @Override
        public Lease next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            if (index - leafStart >= leaf.size) {
                descend();
            }
            return leaf.get(index++ - leafStart);
        }

        private void descend() {
            Node node = root;
            leafStart = 0;
            while (node instanceof Branch branch) {
                int child = 0;
                while (index - leafStart >= branch.children[child].size) {
                    leafStart += branch.children[child++].size;
                }
                node = branch.children[child];
            }
            leaf = (Leaf) node;
        }
    }

    private abstract static sealed class Node {
        /** The number of leases in this subtree. */
        final int size;

        /** The lowest id in this subtree, unless it is empty. */
        final long firstId;

        /** The highest grant number in this subtree. */
        final long newestNumber;

        Node(int size, long firstId, long newestNumber) {
            this.newestNumber = newestNumber;
            this.size = size;
            this.firstId = firstId;
        }

        abstract int width();

        abstract Node slice(int from, int to);

        /** Appends the next node of the same level. */
        abstract Node concat(Node next);

        /**
         * Puts {@code row}, which is one lease or empty, in the place of the lease with this id.
         * The caller corrects the width of the result.
         */
        abstract Node replace(long id, long[] row);

        final Node[] splitIfTooWide() {
            int width = width();
            return width <= WIDTH_MAX
                    ? new Node[] {this}
                    : new Node[] {slice(0, width / 2), slice(width / 2, width)};
        }
    }

    private static final class Leaf extends Node {
        private static final int FIELDS = 4;

        /** The components of each {@link Lease}, in their order. */
        private final long[] rows;

        Leaf(long[] rows) {
            super(rows.length / FIELDS, rows.length == 0 ? 0 : rows[0], newestNumber(rows));
            this.rows = rows;
        }

        private static long newestNumber(long[] rows) {
            long newest = Long.MIN_VALUE;
            for (int at = 0; at < rows.length; at += FIELDS) {
                newest = Math.max(newest, rows[at + 1]);
            }
            return newest;
        }

        Lease get(int index) {
            int at = index * FIELDS;
            return new Lease(rows[at], rows[at + 1], rows[at + 2], rows[at + 3]);
        }

        /** Returns the index of {@code id}, or the complement of the index that it would get. */
        int search(long id) {
            int index = 0;
            while (index < size && rows[index * FIELDS] < id) {
                index++;
            }
            return index < size && rows[index * FIELDS] == id ? index : ~index;
        }

        @Override
        int width() {
            return size;
        }

        @Override
        Node slice(int from, int to) {
            return new Leaf(Arrays.copyOfRange(rows, from * FIELDS, to * FIELDS));
        }

        @Override
        Node concat(Node next) {
            return splice(rows.length, rows.length, ((Leaf) next).rows);
        }

        @Override
        Node replace(long id, long[] row) {
            int index = search(id);
            return index < 0
                    ? splice(~index * FIELDS, ~index * FIELDS, row)
                    : splice(index * FIELDS, (index + 1) * FIELDS, row);
        }

        private Leaf splice(int from, int to, long[] inserted) {
            long[] copy = Arrays.copyOf(rows, rows.length - (to - from) + inserted.length);
            System.arraycopy(inserted, 0, copy, from, inserted.length);
            System.arraycopy(rows, to, copy, from + inserted.length, rows.length - to);
            return new Leaf(copy);
        }
    }

    private static final class Branch extends Node {
        private final Node[] children;

        Branch(Node[] children) {
            super(totalSize(children), children[0].firstId, newestNumber(children));
            this.children = children;
        }

        private static long newestNumber(Node[] nodes) {
            long newest = Long.MIN_VALUE;
            for (Node node : nodes) {
                newest = Math.max(newest, node.newestNumber);
            }
            return newest;
        }

        private static int totalSize(Node[] nodes) {
            int total = 0;
            for (Node node : nodes) {
                total += node.size;
            }
            return total;
        }

        /** Returns the last child that starts at or before {@code id}, or else the first. */
        int childFor(long id) {
            int low = 0;
            int high = children.length - 1;
            while (low < high) {
                int middle = (low + high + 1) >>> 1;
                if (children[middle].firstId <= id) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return low;
        }

        @Override
        int width() {
            return children.length;
        }

        @Override
        Node slice(int from, int to) {
            return new Branch(Arrays.copyOfRange(children, from, to));
        }

        @Override
        Node concat(Node next) {
            return splice(children.length, children.length, ((Branch) next).children);
        }

        @Override
        Node replace(long id, long[] row) {
            int index = childFor(id);
            Node child = children[index].replace(id, row);
            if (child.width() >= WIDTH_MIN) {
                return splice(index, index + 1, child.splitIfTooWide());
            }
            return index == 0
                    ? splice(0, 2, child.concat(children[1]).splitIfTooWide())
                    : splice(
                            index - 1,
                            index + 1,
                            children[index - 1].concat(child).splitIfTooWide());
        }

        private Branch splice(int from, int to, Node[] inserted) {
            Node[] copy = Arrays.copyOf(children, children.length - (to - from) + inserted.length);
            System.arraycopy(inserted, 0, copy, from, inserted.length);
            System.arraycopy(children, to, copy, from + inserted.length, children.length - to);
            return new Branch(copy);
        }
    }
}

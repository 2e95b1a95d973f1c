package io.jangada.kv.watch;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.function.Consumer;

/**
 * Finds the ranges that contain a key, in logarithmic time for each. It is an AVL tree, ordered by
 * the ranges' starts, in which each node knows the farthest end below it. No range is a single key.
 */
final class IntervalTree<V> {
    private static final Comparator<KeyRange> ORDER =
            Comparator.comparing(KeyRange::key).thenComparing(KeyRange::end);

    private static final class Node<V> {
        final KeyRange keyRange;
        final V value;
        @Nullable Node<V> left;
        @Nullable Node<V> right;
        int height = 1;

        /** The range of this subtree that ends last. */
        KeyRange farthest;

        Node(KeyRange keyRange, V value) {
            this.keyRange = keyRange;
            this.value = value;
            this.farthest = keyRange;
        }

        Node<V> withChildren(@Nullable Node<V> newLeft, @Nullable Node<V> newRight) {
            left = newLeft;
            right = newRight;
            height = 1 + Math.max(height(left), height(right));
            farthest = farther(farther(keyRange, left), right);
            return this;
        }
    }

    private @Nullable Node<V> root;
    private long visits;

    /** Adds a range that is not in the tree. */
    void add(KeyRange keyRange, V value) {
        root = insert(root, new Node<>(keyRange, value));
    }

    /** Removes a range that is in the tree. */
    void remove(KeyRange keyRange) {
        root = delete(requireNonNull(root), keyRange);
    }

    /** Visits the values of the ranges that contain {@code key}, in the order of the ranges. */
    void find(Key key, Consumer<V> found) {
        collect(root, key, found);
    }

    /** The number of nodes that {@link #find} has entered. */
    long visits() {
        return visits;
    }

    private void collect(@Nullable Node<V> node, Key key, Consumer<V> found) {
        if (node == null || !endsAfter(node.farthest, key)) {
            return;
        }
        visits++;
        collect(node.left, key, found);
        if (node.keyRange.key().compareTo(key) <= 0) {
            if (endsAfter(node.keyRange, key)) {
                found.accept(node.value);
            }
            collect(node.right, key, found);
        }
    }

    private Node<V> insert(@Nullable Node<V> node, Node<V> added) {
        if (node == null) {
            return added;
        }
        return ORDER.compare(added.keyRange, node.keyRange) < 0
                ? balance(insert(node.left, added), node, node.right)
                : balance(node.left, node, insert(node.right, added));
    }

    private @Nullable Node<V> delete(Node<V> node, KeyRange keyRange) {
        int order = ORDER.compare(keyRange, node.keyRange);
        if (order < 0) {
            return balance(delete(requireNonNull(node.left), keyRange), node, node.right);
        }
        if (order > 0) {
            return balance(node.left, node, delete(requireNonNull(node.right), keyRange));
        }
        if (node.right == null) {
            return node.left;
        }
        Node<V> next = node.right;
        while (next.left != null) {
            next = next.left;
        }
        return balance(node.left, next, delete(node.right, next.keyRange));
    }

    /** Joins two subtrees whose heights differ by at most two. */
    private Node<V> balance(@Nullable Node<V> left, Node<V> middle, @Nullable Node<V> right) {
        if (left != null && left.height > height(right) + 1) {
            Node<V> inner = left.right;
            return inner == null || inner.height <= height(left.left)
                    ? left.withChildren(left.left, middle.withChildren(inner, right))
                    : inner.withChildren(
                            left.withChildren(left.left, inner.left),
                            middle.withChildren(inner.right, right));
        }
        if (right != null && right.height > height(left) + 1) {
            Node<V> inner = right.left;
            return inner == null || inner.height <= height(right.right)
                    ? right.withChildren(middle.withChildren(left, inner), right.right)
                    : inner.withChildren(
                            middle.withChildren(left, inner.left),
                            right.withChildren(inner.right, right.right));
        }
        return middle.withChildren(left, right);
    }

    private static int height(@Nullable Node<?> node) {
        return node == null ? 0 : node.height;
    }

    private static KeyRange farther(KeyRange keyRange, @Nullable Node<?> node) {
        return node != null && !keyRange.isOpen() && endsAfter(node.farthest, keyRange.end())
                ? node.farthest
                : keyRange;
    }

    private static boolean endsAfter(KeyRange keyRange, Key key) {
        return keyRange.isOpen() || keyRange.end().compareTo(key) > 0;
    }
}

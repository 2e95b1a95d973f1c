package io.jangada.kv.internal.watch;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Key;
import io.jangada.kv.Span;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the ranges that contain a key, in logarithmic time for each. It is an AVL tree, ordered by
 * the ranges' starts, in which each node knows the farthest end below it. No range is a single key.
 */
final class IntervalTree<V> {
    private static final Comparator<Span> ORDER =
            Comparator.comparing(Span::key).thenComparing(Span::end);

    private static final class Node<V> {
        final Span span;
        final V value;
        final long sequence;
        @Nullable Node<V> left;
        @Nullable Node<V> right;
        int height = 1;

        /** The range of this subtree that ends last. */
        Span farthest;

        Node(Span span, V value, long sequence) {
            this.span = span;
            this.value = value;
            this.sequence = sequence;
            this.farthest = span;
        }

        Node<V> withChildren(@Nullable Node<V> newLeft, @Nullable Node<V> newRight) {
            left = newLeft;
            right = newRight;
            height = 1 + Math.max(height(left), height(right));
            farthest = farther(farther(span, left), right);
            return this;
        }
    }

    private @Nullable Node<V> root;
    private long nextSequence;
    private long visits;

    /** Adds a range that is not in the tree. */
    void add(Span span, V value) {
        root = insert(root, new Node<>(span, value, nextSequence++));
    }

    /** Removes a range that is in the tree. */
    void remove(Span span) {
        root = delete(requireNonNull(root), span);
    }

    /**
     * Returns the values of the ranges that contain {@code key}, in the order of their addition.
     */
    List<V> find(Key key) {
        if (root == null) {
            return List.of();
        }
        List<Node<V>> found = new ArrayList<>();
        collect(root, key, found);
        found.sort(Comparator.comparingLong(node -> node.sequence));
        List<V> values = new ArrayList<>(found.size());
        found.forEach(node -> values.add(node.value));
        return values;
    }

    /** The number of nodes that {@link #find} has entered. */
    long visits() {
        return visits;
    }

    private void collect(@Nullable Node<V> node, Key key, List<Node<V>> found) {
        if (node == null || !endsAfter(node.farthest, key)) {
            return;
        }
        visits++;
        collect(node.left, key, found);
        if (node.span.key().compareTo(key) <= 0) {
            if (endsAfter(node.span, key)) {
                found.add(node);
            }
            collect(node.right, key, found);
        }
    }

    private Node<V> insert(@Nullable Node<V> node, Node<V> added) {
        if (node == null) {
            return added;
        }
        return ORDER.compare(added.span, node.span) < 0
                ? balance(insert(node.left, added), node, node.right)
                : balance(node.left, node, insert(node.right, added));
    }

    private @Nullable Node<V> delete(Node<V> node, Span span) {
        int order = ORDER.compare(span, node.span);
        if (order < 0) {
            return balance(delete(requireNonNull(node.left), span), node, node.right);
        }
        if (order > 0) {
            return balance(node.left, node, delete(requireNonNull(node.right), span));
        }
        if (node.right == null) {
            return node.left;
        }
        Node<V> next = node.right;
        while (next.left != null) {
            next = next.left;
        }
        return balance(node.left, next, delete(node.right, next.span));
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

    private static Span farther(Span span, @Nullable Node<?> node) {
        return node != null && !span.isOpen() && endsAfter(node.farthest, span.end())
                ? node.farthest
                : span;
    }

    private static boolean endsAfter(Span span, Key key) {
        return span.isOpen() || span.end().compareTo(key) > 0;
    }
}

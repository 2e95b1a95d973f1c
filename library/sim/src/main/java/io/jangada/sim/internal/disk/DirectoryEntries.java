package io.jangada.sim.internal.disk;

import org.jspecify.annotations.Nullable;

import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The entries of a simulated directory: the current ones, the durable ones, and the changes between
 * the two, in order.
 */
final class DirectoryEntries {
    final TreeMap<String, Inode> current = new TreeMap<>();
    final TreeMap<String, Inode> durable = new TreeMap<>();
    final List<EntryChange> changes = new ArrayList<>();

    /** Removes one name, adds one, or, for a rename, does both atomically. */
    record EntryChange(@Nullable String removed, @Nullable String added, @Nullable Inode inode) {
        void apply(TreeMap<String, Inode> names) {
            if (removed != null) {
                names.remove(removed);
            }
            if (added != null && inode != null) {
                names.put(added, inode);
            }
        }
    }

    Inode inode(String file) throws NoSuchFileException {
        Inode inode = current.get(file);
        if (inode == null) {
            throw new NoSuchFileException(file);
        }
        return inode;
    }

    void change(EntryChange change) {
        change.apply(current);
        changes.add(change);
    }

    /** Makes each pending change durable or drops it, as {@code persists} decides. */
    void persist(BooleanSupplier persists) {
        for (EntryChange change : changes) {
            if (persists.getAsBoolean()) {
                change.apply(durable);
            }
        }
        changes.clear();
    }

    /** Simulates a power cut: only the durable entries remain. */
    void powerCut() {
        current.clear();
        current.putAll(durable);
    }

    /** Makes all current entries durable. */
    void makeDurable() {
        changes.clear();
        durable.clear();
        durable.putAll(current);
    }

    /**
     * Returns every file that has a name or may have one after a power cut, in a fixed order.
     * Changes no state, so several threads can copy a directory at once.
     */
    Set<Inode> inodes() {
        Set<Inode> found = new LinkedHashSet<>(durable.values());
        for (EntryChange change : changes) {
            if (change.inode != null) {
                found.add(change.inode);
            }
        }
        found.addAll(current.values());
        return found;
    }

    DirectoryEntries copy() {
        Map<Inode, Inode> copies = new LinkedHashMap<>();
        UnaryOperator<Inode> copyOf = inode -> copies.computeIfAbsent(inode, Inode::copy);
        DirectoryEntries copy = new DirectoryEntries();
        current.forEach((name, inode) -> copy.current.put(name, copyOf.apply(inode)));
        durable.forEach((name, inode) -> copy.durable.put(name, copyOf.apply(inode)));
        for (EntryChange change : changes) {
            Inode inode = change.inode == null ? null : copyOf.apply(change.inode);
            copy.changes.add(new EntryChange(change.removed, change.added, inode));
        }
        return copy;
    }
}

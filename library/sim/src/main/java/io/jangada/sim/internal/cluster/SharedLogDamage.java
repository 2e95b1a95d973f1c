package io.jangada.sim.internal.cluster;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.disk.StoredRecord;

import java.nio.ByteBuffer;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Damages the files of a shared log whose host is down. It reads the format with its own code. */
final class SharedLogDamage {
    private static final String RING = "redo";
    private static final int BLOCK_BYTES = StoredRecord.BLOCK_BYTES;
    private static final int BLOCKS = SharedMachine.CAPACITY_BYTES / BLOCK_BYTES;

    private final Choice choice;

    /** Always the same, or two accidents could add up to the loss of a block. */
    private final int weakCopy;

    SharedLogDamage(Choice choice) {
        this.choice = choice;
        this.weakCopy = choice.below(2);
    }

    /** Damages one copy of the checkpoint and of the latest batches, which must lose nothing. */
    void damageOneCopy(SimDisk disk) {
        damage(disk, "checkpoint", choice.below(2) * BLOCK_BYTES);
        batchesNewestFirst(disk).stream()
                .limit(1 + choice.below(8))
                .forEach(block -> damage(disk, RING, offset(block, weakCopy)));
    }

    /** Destroys one or two of the latest batches, and now and then the checkpoint. */
    void damageBothCopies(SimDisk disk) {
        if (choice.happens(0.1)) {
            disk.zero("checkpoint", 0, 2 * BLOCK_BYTES);
        }
        batchesNewestFirst(disk).stream()
                .skip(choice.below(4))
                .limit(1 + choice.below(2))
                .forEach(block -> {
                    damage(disk, RING, offset(block, weakCopy));
                    damage(disk, RING, offset(block, 1 - weakCopy));
                });
    }

    /** The numbers of the blocks with which batches begin. */
    private NavigableSet<Long> batchesNewestFirst(SimDisk disk) {
        ByteBuffer ring = ByteBuffer.wrap(disk.contents(RING));
        TreeSet<Long> firsts = new TreeSet<>();
        for (int slot = 0; slot < BLOCKS; slot++) {
            int at = offset(slot, 1 - weakCopy);
            long number = ring.getLong(at);
            if (number > 0 && number % BLOCKS == slot && ring.getInt(at + Long.BYTES) == 0) {
                firsts.add(number);
            }
        }
        return firsts.descendingSet();
    }

    private static int offset(long block, int copy) {
        return (copy * BLOCKS + (int) (block % BLOCKS)) * BLOCK_BYTES;
    }

    private void damage(SimDisk disk, String file, int offset) {
        switch (choice.below(3)) {
            // After the first sector's header, and before the padding of a small batch.
            case 0 -> disk.flip(file, offset + 16 + choice.below(160), choice.below(8));
            case 1 -> disk.zero(file, offset, BLOCK_BYTES);
            default -> disk.unreadable(file, offset);
        }
    }
}

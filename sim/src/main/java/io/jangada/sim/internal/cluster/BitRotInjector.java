package io.jangada.sim.internal.cluster;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.disk.SimDisk;
import io.jangada.sim.world.Coverage;

import java.io.IOException;
import java.util.List;

/** Injects bit rot: flips bits in the files of a member that is down. */
final class BitRotInjector {
    private static final int ATTEMPTS = 100;

    private final Choice choice;
    private final Coverage coverage;

    BitRotInjector(Choice choice, Coverage coverage) {
        this.choice = choice;
        this.coverage = coverage;
    }

    /**
     * Picks an offset, preferably of a non-zero byte, because most of a file is zeros that are
     * never read.
     */
    private int drawOffset(byte[] bytes) {
        int offset = choice.below(bytes.length);
        for (int i = 0; i < ATTEMPTS && bytes[offset] == 0; i++) {
            offset = choice.below(bytes.length);
        }
        return offset;
    }

    /** Draws an offset below {@code bytes}. */
    int below(int bytes) {
        return choice.below(bytes);
    }

    /** Flips one bit in the data of every snapshot; returns false if there is no snapshot. */
    boolean corruptSnapshots(SimDisk disk) {
        try {
            boolean flipped = false;
            for (String file : disk.list()) {
                if (file.startsWith("snapshot-") && disk.size(file) > 0) {
                    disk.flip(file, drawOffset(disk.contents(file)), choice.below(8));
                    coverage.count("bit flipped");
                    flipped = true;
                }
            }
            return flipped;
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "a disk operation failed while the member was down", impossible);
        }
    }

    /**
     * Flips one bit of a random file; returns false if there is no file or the chosen one is empty.
     */
    boolean corruptOneFile(SimDisk disk) {
        try {
            List<String> files = disk.list();
            if (files.isEmpty()) {
                return false;
            }
            String file = files.get(choice.below(files.size()));
            int size = (int) disk.size(file);
            if (size == 0) {
                return false;
            }
            disk.flip(file, drawOffset(disk.contents(file)), choice.below(8));
            coverage.count("bit flipped");
            return true;
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "a disk operation failed while the member was down", impossible);
        }
    }
}

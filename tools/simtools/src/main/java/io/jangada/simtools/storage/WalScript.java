package io.jangada.simtools.storage;

import io.jangada.raft.internal.check.Check;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalModel;

/** Fixed sequences of operations on a write-ahead log, into which faults are injected. */
enum WalScript {
    /**
     * Appends, truncations of conflicts, votes and new segments, then a restart and more of each.
     */
    LIFE {
        @Override
        void play(SimDisk disk, boolean singleMember, WalModel model) {
            WalHarness wal = WalHarness.create(disk, singleMember, model);
            wal.drain().vote(1, 0xa).drain().append(1, 1, 3, 10).drain();
            wal.append(4, 1, 2, 300).append(6, 1, 1, 0).drain();
            wal.vote(2, 0).vote(2, 0xb).append(5, 2, 2, 40).drain();
            wal.append(7, 2, 20, 90).drain().append(27, 2, 1, 900).drain();
            wal.append(26, 3, 1, 900).drain().vote(3, 0xc).drain();
            wal.append(27, 3, 3, 700).drain().append(30, 3, 1, 950).drain();
            disk.close();
            WalHarness second = WalHarness.reopen(disk, singleMember, model);
            second.drain().append(31, 3, 2, 60).drain().vote(4, 0).drain();
            second.append(30, 4, 1, 1000).drain().append(31, 4, 4, 1000).drain();
            disk.close();
        }
    },

    /** Batches of the maximum size: eight sectors of records and four of identifiers. */
    LARGE_BATCHES {
        @Override
        void play(SimDisk disk, boolean singleMember, WalModel model) {
            WalHarness wal = WalHarness.create(disk, singleMember, model);
            wal.drain().append(1, 1, 52, 0).drain().append(40, 2, 40, 0).drain();
            disk.close();
        }
    },

    /** Compactions and two resets of the log, with restarts in between. */
    FORGETTING {
        @Override
        void play(SimDisk disk, boolean singleMember, WalModel model) {
            WalHarness wal = WalHarness.create(disk, singleMember, model);
            wal.drain().vote(1, 0xa).drain().append(1, 1, 8, 700).drain();
            wal.append(9, 1, 2, 700).compact(6).append(7, 2, 3, 900).drain();
            wal.append(10, 2, 2, 900).drain().compact(11).drain();
            disk.close();
            WalHarness second = WalHarness.reopen(disk, singleMember, model).drain();
            second.append(12, 2, 2, 800).reset(20, 3).append(21, 3, 1, 60).drain();
            second.append(22, 3, 2, 900).drain().compact(21).drain();
            second.append(24, 3, 2, 900).compact(23).drain();
            disk.close();
            WalHarness third = WalHarness.reopen(disk, singleMember, model).drain();
            third.append(25, 4, 2, 900).drain().reset(30, 4).compact(30).drain();
            third.append(31, 4, 1, 100).drain();
            disk.close();
        }
    },

    /** A short log in few files, small enough to corrupt at every byte. */
    LITTLE {
        @Override
        void play(SimDisk disk, boolean singleMember, WalModel model) {
            WalHarness wal = WalHarness.create(disk, singleMember, model);
            wal.drain().vote(1, 0xa).drain().append(1, 1, 3, 10).drain();
            wal.append(4, 1, 4, 900).drain().vote(2, 0xb).drain();
            wal.append(7, 2, 4, 900).drain().append(11, 2, 2, 900).drain();
            wal.append(13, 2, 1, 20).drain();
            disk.close();
        }
    };

    abstract void play(SimDisk disk, boolean singleMember, WalModel model);

    final void run(SimDisk disk, boolean singleMember, WalModel model) {
        play(disk, singleMember, model);
        Check.that(model.failure == null, "appends did not complete: " + model.failure);
    }
}

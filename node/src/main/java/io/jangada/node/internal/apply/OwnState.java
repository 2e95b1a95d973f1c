package io.jangada.node.internal.apply;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;

import java.util.function.IntFunction;

/**
 * All that a member replicates beside its state machine. It depends only on the log, and precedes
 * the machine's bytes in a snapshot. Owned by the apply thread.
 */
final class OwnState {
    final NodeState node;
    final SnapshotTrigger trigger;
    private DeduplicationTable deduplication = new DeduplicationTable();
    private FragmentAssembler fragments = new FragmentAssembler();

    OwnState(NodeState node, SnapshotTrigger trigger) {
        this.node = node;
        this.trigger = trigger;
    }

    DeduplicationTable deduplication() {
        return deduplication;
    }

    FragmentAssembler fragments() {
        return fragments;
    }

    /** Applies a committed configuration, and returns whether it recorded a removal. */
    boolean onConfiguration(Members configuration) {
        deduplication.onConfiguration(configuration);
        return node.onConfiguration(configuration);
    }

    /**
     * Prepares this state to stand for a later index. Its sessions would run a request of the
     * skipped entries a second time. They end instead, which clients have to expect anyway.
     */
    void skipEntries() {
        node.sessions().restore(Bytes.EMPTY);
        fragments = new FragmentAssembler();
    }

    /** Puts this state in front of the machine's image. */
    Image wrap(Image image) {
        return FragmentSnapshot.wrap(
                fragments, SnapshotEnvelope.wrap(trigger, deduplication, node, image));
    }

    /** Returns a loader that replaces this state, and passes the rest to the machine's restorer. */
    Loader unwrap(IntFunction<Loader> restorerByVersion) {
        Loader envelope =
                SnapshotEnvelope.unwrap(
                        restorerByVersion, trigger, node, table -> deduplication = table);
        return FragmentSnapshot.unwrap(envelope, restored -> fragments = restored);
    }
}

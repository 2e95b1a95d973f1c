package io.jangada.simtools.explore.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The model of one server's disk: the durable state and the pending writes. Hard states and log
 * entries become durable in two separate queues, each in order. Entries never become durable before
 * a hard state that was issued before them.
 *
 * @param log the durable log, as {@link PackedEntry} values; never modified
 * @param snapshot the entries that the newest snapshot stands for. {@code log} keeps them too, for
 *     the invariants; a restarted server does not see them.
 * @param pending the pending writes, in the order in which the core issued them
 */
@SuppressWarnings("ArrayRecordComponent")
public record ModelDisk(long term, int vote, long[] log, long[] snapshot, List<Write> pending) {
    public static final ModelDisk EMPTY =
            new ModelDisk(0, 0, PackedEntry.NONE, PackedEntry.NONE, List.of());

    /** A pending write, which a power cut may still lose. */
    public sealed interface Write {
        record Vote(long term, int vote) implements Write {}

        /**
         * Entries that replace the log from index {@code first} on. The array is never modified.
         */
        @SuppressWarnings("ArrayRecordComponent")
        record Append(long first, long[] entries) implements Write {
            @Override
            public String toString() {
                return "append " + first + " " + PackedEntry.format(entries);
            }
        }
    }

    public ModelDisk withPending(Write write) {
        List<Write> more = new ArrayList<>(pending);
        more.add(write);
        return new ModelDisk(term, vote, log, snapshot, List.copyOf(more));
    }

    public boolean canSave() {
        return pending.stream().anyMatch(Write.Vote.class::isInstance);
    }

    /** Returns whether the oldest pending append may become durable now. */
    public boolean canForce() {
        return !pending.isEmpty() && pending.getFirst() instanceof Write.Append;
    }

    /** Returns the disk after the oldest pending hard state has become durable. */
    public ModelDisk save() {
        for (int i = 0; i < pending.size(); i++) {
            if (pending.get(i) instanceof Write.Vote saved) {
                return new ModelDisk(saved.term(), saved.vote(), log, snapshot, without(i));
            }
        }
        throw new IllegalStateException("no hard state is pending");
    }

    /** Returns the disk after the oldest pending append has become durable. */
    public ModelDisk force() {
        if (!(pending.getFirst() instanceof Write.Append append)) {
            throw new IllegalStateException(
                    "a pending hard state must become durable before these entries");
        }
        int kept = (int) append.first() - 1;
        long[] whole = Arrays.copyOf(log, kept + append.entries().length);
        System.arraycopy(append.entries(), 0, whole, kept, append.entries().length);
        return new ModelDisk(term, vote, whole, snapshot, without(0));
    }

    private List<Write> without(int position) {
        List<Write> rest = new ArrayList<>(pending);
        rest.remove(position);
        return List.copyOf(rest);
    }

    /**
     * One possible result of a power cut.
     *
     * @param saves number of pending hard states that became durable
     * @param entries number of pending entries that became durable
     */
    public record CrashOutcome(ModelDisk disk, int saves, int entries) {}

    /** Returns every possible result of a power cut: any prefix of each queue may survive. */
    public List<CrashOutcome> crashOutcomes() {
        List<CrashOutcome> left = new ArrayList<>();
        ModelDisk saved = this;
        for (int saves = 0; ; saves++) {
            ModelDisk forced = saved;
            int entries = 0;
            left.add(new CrashOutcome(forced.withoutPending(), saves, entries));
            while (forced.pending.stream().findFirst().orElse(null) instanceof Write.Append next) {
                forced = forced.force();
                entries += next.entries().length;
                left.add(new CrashOutcome(forced.withoutPending(), saves, entries));
            }
            if (!saved.canSave()) {
                return left;
            }
            saved = saved.save();
        }
    }

    /** Recovery drops a log that does not continue from the snapshot. */
    private ModelDisk withoutPending() {
        boolean continues = ClusterModelState.isPrefix(snapshot, snapshot.length, log);
        return new ModelDisk(term, vote, continues ? log : snapshot, snapshot, List.of());
    }

    ModelDisk withSnapshot(long[] content) {
        return content.length > snapshot.length
                ? new ModelDisk(term, vote, log, content, pending)
                : this;
    }

    ModelDisk renamed(int[] names) {
        List<Write> writes = new ArrayList<>(pending);
        writes.replaceAll(write ->
                write instanceof Write.Vote saved
                        ? new Write.Vote(saved.term(), names[saved.vote()])
                        : write);
        return new ModelDisk(term, names[vote], log, snapshot, List.copyOf(writes));
    }

    void encodeTo(VarintBuffer to) {
        to.writeVarint(term);
        to.writeVarint(vote);
        to.writeVarints(log);
        to.writeVarints(snapshot);
        for (Write each : pending) {
            switch (each) {
                case Write.Vote saved -> {
                    to.writeByte(1);
                    to.writeVarint(saved.term());
                    to.writeVarint(saved.vote());
                }
                case Write.Append append -> {
                    to.writeByte(2);
                    to.writeVarint(append.first());
                    to.writeVarints(append.entries());
                }
            }
        }
    }

    @Override
    public String toString() {
        return "term %d vote %d log %s".formatted(term, vote, PackedEntry.format(log))
                + (snapshot.length == 0 ? "" : " snapshot " + snapshot.length);
    }
}

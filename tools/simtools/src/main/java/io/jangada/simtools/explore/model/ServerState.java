package io.jangada.simtools.explore.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.raft.Bytes;
import io.jangada.raft.Standing;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Objects;

/**
 * The immutable state of one server in the model: its protocol, in canonical form, and its disk.
 */
public final class ServerState {
    public final ModelBounds bounds;
    public final int self;
    public final ModelDisk disk;
    public final long term;
    public final int vote;
    public final Standing role;

    /** The log from index 1. The compacted entries are those of the disk's snapshot. */
    public final long[] log;

    public final long commit;
    public final long applied;
    public final boolean canSave;

    /** The number of possible results of a power cut. */
    public final int crashOutcomeCount;

    private final @Nullable Memory memory;

    /**
     * What a power cut erases.
     *
     * @param rules the encoded state of the protocol's rules around the core
     * @param download the offer of the snapshot that is being downloaded
     * @param damaged whether {@code rules} knows of a damaged entry
     * @param firstSuspectIndex {@link Long#MAX_VALUE} if the log has no suspect entry
     * @param quiet whether {@code rules} has gone quiet
     * @param handshake null except in a model of founding; a power cut keeps what it has stored
     */
    record Memory(
            CanonicalCoreState core,
            Bytes rules,
            @Nullable ModelMessage download,
            boolean damaged,
            long firstSuspectIndex,
            boolean quiet,
            @Nullable ModelHandshake handshake) {}

    ServerState(ModelBounds bounds, Memory memory, ModelDisk disk) {
        CanonicalCoreState core = memory.core();
        this.bounds = bounds;
        this.memory = memory;
        this.self = core.self;
        this.disk = disk;
        this.term = core.term;
        this.vote = core.vote;
        this.role = core.role;
        this.log = Arrays.copyOf(disk.snapshot(), core.compacted + core.log.length);
        System.arraycopy(core.log, 0, log, core.compacted, core.log.length);
        this.commit = core.commit;
        this.applied = core.applied;
        this.canSave = disk.canSave();
        this.crashOutcomeCount = disk.crashOutcomes().size();
    }

    /** Creates a state that cannot be stepped, for tests of invariants. */
    public ServerState(
            ModelBounds bounds,
            int self,
            long term,
            int vote,
            Standing role,
            long[] log,
            long commit,
            long applied,
            ModelDisk disk) {
        this.bounds = bounds;
        this.memory = null;
        this.self = self;
        this.disk = disk;
        this.term = term;
        this.vote = vote;
        this.role = role;
        this.log = log;
        this.commit = commit;
        this.applied = applied;
        this.canSave = disk.canSave();
        this.crashOutcomeCount = 0;
    }

    Memory memory() {
        return Objects.requireNonNull(memory, "this state cannot be stepped");
    }

    public boolean isLeader() {
        return role == Standing.LEADER;
    }

    public boolean hasHeardLeader() {
        return memory().core().leaderHeard;
    }

    public boolean isReadmitted() {
        return bounds.isReadmitted(self);
    }

    public ModelHandshake handshake() {
        return Objects.requireNonNull(memory().handshake());
    }

    public boolean wasWiped() {
        return bounds.feature() == ModelFeature.FOUNDING && handshake().incarnation() > 1;
    }

    public boolean isDamaged() {
        return memory().damaged();
    }

    /** {@link Long#MAX_VALUE} if the log has no suspect entry. */
    public long firstSuspectIndex() {
        return memory == null ? Long.MAX_VALUE : memory.firstSuspectIndex();
    }

    /** The target of the transfer that the core carries out, or 0. */
    public int transferTarget() {
        return memory().core().transferTarget;
    }

    public boolean isQuiet() {
        return memory().quiet();
    }

    public boolean isDownloading() {
        return memory != null && memory.download() != null;
    }

    /** Returns whether this candidate has received the vote or pre-vote of {@code server}. */
    public boolean isGranted(int server) {
        boolean[] granted = memory().core().granted;
        return server < granted.length && granted[server];
    }

    /** The latest configuration in the log. */
    public ModelMembers members() {
        return bounds.membersAt(log, log.length);
    }

    /** The configuration that the core uses. */
    public ModelMembers membersInEffect() {
        return memory == null ? members() : memory.core().members;
    }

    /** Only for {@link ModelFeature#REPLICATION}, where ids occur in the core and on disk alone. */
    public ServerState renamed(int[] names) {
        CanonicalCoreState core = new CanonicalCoreState(memory().core().bytes, names);
        return new ServerState(
                bounds,
                new Memory(core, memory().rules(), null, false, Long.MAX_VALUE, false, null),
                disk.renamed(names));
    }

    public byte[] key() {
        ModelMessage download = memory().download();
        VarintBuffer key = new VarintBuffer();
        key.writeSized(memory().core().bytes);
        key.writeSized(memory().rules().toArray());
        key.writeSized(download == null ? new byte[0] : download.key());
        key.writeSized(
                memory().handshake() == null ? new byte[0] : handshake().key().getBytes(UTF_8));
        key.writeVarint(Math.min(firstSuspectIndex(), log.length + 1));
        disk.encodeTo(key);
        return key.drain();
    }

    @Override
    public String toString() {
        return "%d %s term %d vote %d log %s commit %d; disk %s"
                        .formatted(self, role, term, vote, PackedEntry.format(log), commit, disk)
                + (disk.pending().isEmpty() ? "" : " pending " + disk.pending());
    }
}

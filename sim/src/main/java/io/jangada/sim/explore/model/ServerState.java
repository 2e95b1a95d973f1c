package io.jangada.sim.explore.model;

import io.jangada.raft.Standing;

/**
 * The immutable state of one server in the model: its Raft core, in canonical form, and its disk.
 */
public final class ServerState {
    public final int self;
    public final byte[] core;
    public final ModelDisk disk;
    public final long term;
    public final int vote;
    public final Standing role;
    public final long[] log;
    public final long commit;
    public final long applied;
    public final boolean leaderHeard;
    public final boolean canSave;

    /** The number of possible results of a power cut. */
    public final int crashOutcomeCount;

    private final boolean[] granted;
    private final int servers;

    public ServerState(CanonicalCoreState core, ModelDisk disk, int servers) {
        this.self = core.self;
        this.core = core.bytes;
        this.disk = disk;
        this.term = core.term;
        this.vote = core.vote;
        this.role = core.role;
        this.log = core.log;
        this.commit = core.commit;
        this.applied = core.applied;
        this.leaderHeard = core.leaderHeard;
        this.canSave = disk.canSave();
        this.crashOutcomeCount = disk.crashOutcomes().size();
        this.granted = core.granted;
        this.servers = servers;
    }

    /** Creates a state without an encoded core, for tests of invariants that do not step it. */
    public ServerState(
            int self,
            long term,
            int vote,
            Standing role,
            long[] log,
            long commit,
            long applied,
            ModelDisk disk) {
        this.self = self;
        this.core = new byte[0];
        this.disk = disk;
        this.term = term;
        this.vote = vote;
        this.role = role;
        this.log = log;
        this.commit = commit;
        this.applied = applied;
        this.leaderHeard = false;
        this.canSave = disk.canSave();
        this.crashOutcomeCount = 0;
        this.granted = new boolean[0];
        this.servers = 0;
    }

    public boolean isLeader() {
        return role == Standing.LEADER;
    }

    /** Returns whether this candidate has received the vote or pre-vote of {@code server}. */
    public boolean isGranted(int server) {
        return server < granted.length && granted[server];
    }

    public ServerState renamed(int[] names) {
        return new ServerState(new CanonicalCoreState(core, names), disk.renamed(names), servers);
    }

    public byte[] key() {
        VarintBuffer key = new VarintBuffer();
        key.writeVarint(core.length);
        key.writeBytes(core);
        disk.encodeTo(key);
        return key.drain();
    }

    @Override
    public String toString() {
        return self
                + " "
                + role
                + " term "
                + term
                + " vote "
                + vote
                + " log "
                + PackedEntry.format(log)
                + " commit "
                + commit
                + "; disk "
                + disk
                + (disk.pending().isEmpty() ? "" : " pending " + disk.pending());
    }
}

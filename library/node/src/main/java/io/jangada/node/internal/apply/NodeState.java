package io.jangada.node.internal.apply;

import io.jangada.node.ClusterVersion;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.buffer.ByteQueue;
import io.jangada.node.internal.codec.CodecRecord;
import io.jangada.node.internal.event.EventLog;
import io.jangada.node.internal.session.SessionTable;
import io.jangada.node.internal.timer.table.TimerTable;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All that a member replicates beside its state machine: the deduplication table, incomplete
 * commands, the snapshot counters, the cluster version, and from version 2 on the removed members
 * and the client sessions, from version 4 on the timers, and from 5 on the terms, the codecs, the
 * origin and the events. It depends only on the log, and a {@link SnapshotEnvelope} holds it.
 *
 * <p>The apply thread owns it, and any thread may call the public methods.
 */
public final class NodeState {
    static final int DEDUPLICATION_SECTION = 1;
    private static final int REMOVED_MEMBERS_SECTION = 2;
    private static final int SESSIONS_SECTION = 3;
    private static final int TIMERS_SECTION = 4;
    private static final int TERMS_SECTION = 5;
    private static final int CODECS_SECTION = 6;
    private static final int ORIGIN_SECTION = 7;
    private static final int EVENTS_SECTION = 8;

    final SnapshotTrigger trigger;
    private volatile DeduplicationTable deduplication = new DeduplicationTable();
    private FragmentAssembler fragments = new FragmentAssembler();
    private final VersionSupport support;
    private volatile int clusterVersion = ClusterVersion.INITIAL;
    private volatile RemovedMembers removedMembers = RemovedMembers.NONE;
    volatile long lastRemovalIndex;
    private final SessionTable sessions = new SessionTable();
    private TimerTable timers = new TimerTable();
    private final EventLog events = new EventLog();
    private volatile TermHistory terms = TermHistory.NONE;
    private long recordedTerm;
    private volatile CodecRecord codecs = CodecRecord.NONE;
    private volatile Origin origin = Origin.NONE;

    /** Creates the state before the first log entry, for a member with this support. */
    public NodeState(VersionSupport support, SnapshotPolicy policy) {
        this.support = support;
        this.trigger = new SnapshotTrigger(policy);
    }

    /** Returns the state of a new cluster that starts at {@code clusterVersion}. */
    public static NodeState startingAt(int clusterVersion, Members members) {
        NodeState state = new NodeState(VersionSupport.DEFAULT, SnapshotPolicy.DEFAULT);
        state.apply(new NodeCommand.RaiseVersion(clusterVersion, members.all()));
        return state;
    }

    DeduplicationTable deduplication() {
        return deduplication;
    }

    FragmentAssembler fragments() {
        return fragments;
    }

    public SessionTable sessions() {
        return sessions;
    }

    public TimerTable timers() {
        return timers;
    }

    /** Replaces the table with the state machine's own, before the first entry. */
    void setTimers(TimerTable table) {
        timers = table;
    }

    public EventLog events() {
        return events;
    }

    public VersionSupport support() {
        return support;
    }

    public int clusterVersion() {
        return clusterVersion;
    }

    /** Whether the cluster has applied no proposal since it was founded or restored. */
    public boolean isUnused() {
        return deduplication.isEmpty();
    }

    /** The removed members. The result is the same object until they may have changed. */
    public RemovedMembers removedMembers() {
        return removedMembers;
    }

    /**
     * Applies a committed command.
     *
     * @throws IllegalArgumentException if this member cannot apply it
     */
    void apply(NodeCommand command) {
        requireSupported(command.clusterVersion());
        switch (command) {
            case NodeCommand.RaiseVersion raise -> raise(raise);
            case NodeCommand.ExpireSessions expiry -> sessions.expire(expiry);
            case NodeCommand.AdvanceTime ignored -> {} // The TimerApplier needs its index.
            case NodeCommand.UseCodec _ -> {} // So does onCodecUsed.
            case NodeCommand.RecordCodecs next ->
                    codecs = codecs().withMembers(next.record().members());
            case NodeCommand.Unreadable unreadable ->
                    throw new IllegalArgumentException(unreadable.problem());
        }
    }

    private void raise(NodeCommand.RaiseVersion command) {
        if (command.clusterVersion() <= clusterVersion) {
            return;
        }
        if (clusterVersion == ClusterVersion.INITIAL) {
            // The deduplication table is the only replicated trace of members removed earlier.
            removedMembers = RemovedMembers.of(command.members(), deduplication.members());
        }
        clusterVersion = command.clusterVersion();
        recordedTerm = 0;
    }

    /** The last entry since the start that has removed a member, or 0. Any thread. */
    public long lastRemovalIndex() {
        return lastRemovalIndex;
    }

    /** Applies a committed configuration, and returns whether it recorded a removal. */
    boolean onConfiguration(Members configuration) {
        deduplication.onConfiguration(configuration);
        if (clusterVersion == ClusterVersion.INITIAL) {
            return false;
        }
        boolean removes = !configuration.all().containsAll(removedMembers.members());
        removedMembers = removedMembers.after(configuration.all());
        return removes;
    }

    void onCodecUsed(long index, NodeCommand.UseCodec use) {
        codecs = codecs().withUse(use.codecVersion(), index + use.count());
    }

    public CodecRecord codecs() {
        return codecs;
    }

    public TermHistory terms() {
        return terms;
    }

    public Origin origin() {
        return origin;
    }

    /** Records a proposal, and returns whether to apply it: false if it is a duplicate. */
    boolean admit(long index, long member, long boot, long sequence) {
        if (!deduplication.admit(member, boot, sequence)) {
            return false;
        }
        if (!fragments.isEmpty()) {
            fragments.onCommand(new ProposalId(new ServerId(member), boot, sequence));
        }
        if (origin.index() == Origin.NONE.index() && clusterVersion >= Origin.CLUSTER_VERSION) {
            origin = new Origin(index, boot);
        }
        return true;
    }

    /** The term whose further entries add nothing to {@link #terms}; 0 if there is none. */
    long recordedTerm() {
        return recordedTerm;
    }

    /** Called after each entry of a term other than {@link #recordedTerm}. */
    void recordTerm(long index, long term, Payload payload) {
        if (clusterVersion < TermHistory.CLUSTER_VERSION) {
            recordedTerm = term;
            return;
        }
        terms = terms().after(index, term, payload);
        recordedTerm = terms.starts().getLast().fingerprint() == 0 ? 0 : term;
    }

    void requireSupported(int version) {
        if (version > support.highest()) {
            throw new UnsupportedVersionException(version, support);
        }
    }

    /** Encodes the state for a snapshot of cluster version 2 or higher, by section tag. */
    SortedMap<Integer, List<Bytes>> sections() {
        SortedMap<Integer, List<Bytes>> sections = new TreeMap<>();
        sections.put(REMOVED_MEMBERS_SECTION, List.of(removedMembers.encode()));
        if (!sessions.isEmpty()) {
            sections.put(SESSIONS_SECTION, sessions.encode());
        }
        if (timers.millis() != TimerTable.NO_TIME) {
            sections.put(TIMERS_SECTION, ByteQueue.inChunks(timers.encode()));
        }
        if (!terms.starts().isEmpty()) {
            sections.put(TERMS_SECTION, List.of(terms.encode()));
        }
        if (!codecs.equals(CodecRecord.NONE)) {
            sections.put(CODECS_SECTION, List.of(codecs.encode()));
        }
        if (!origin.equals(Origin.NONE)) {
            sections.put(ORIGIN_SECTION, List.of(origin.encode()));
        }
        if (events.hasTopics() && clusterVersion >= EventLog.CLUSTER_VERSION) {
            sections.put(EVENTS_SECTION, events.encodeAfter(0));
        }
        return sections;
    }

    /**
     * Replaces the state with a snapshot's. An absent section stands for its initial state.
     *
     * @throws IllegalArgumentException if a section is malformed or unknown
     */
    void restore(int version, Map<Integer, ByteQueue> sections) {
        Map<Integer, ByteQueue> unread = new TreeMap<>(sections);
        ByteQueue table = unread.remove(DEDUPLICATION_SECTION);
        deduplication = DeduplicationTable.decode(table == null ? Bytes.EMPTY : table.readAll());
        ByteQueue removed = unread.remove(REMOVED_MEMBERS_SECTION);
        removedMembers =
                removed == null ? RemovedMembers.NONE : RemovedMembers.decode(removed.readAll());
        sessions.restore(unread.getOrDefault(SESSIONS_SECTION, new ByteQueue()));
        unread.remove(SESSIONS_SECTION);
        ByteQueue pending = unread.remove(TIMERS_SECTION);
        timers.restore(pending == null ? Bytes.EMPTY : pending.readAll());
        ByteQueue starts = unread.remove(TERMS_SECTION);
        terms = starts == null ? TermHistory.NONE : TermHistory.decode(starts.readAll());
        recordedTerm = 0;
        ByteQueue record = unread.remove(CODECS_SECTION);
        codecs = record == null ? CodecRecord.NONE : CodecRecord.decode(record.readAll());
        ByteQueue first = unread.remove(ORIGIN_SECTION);
        origin = first == null ? Origin.NONE : Origin.decode(first.readAll());
        ByteQueue emitted = unread.remove(EVENTS_SECTION);
        events.stage(emitted == null ? Bytes.EMPTY : emitted.readAll());
        if (!unread.isEmpty()) {
            throw new IllegalArgumentException(
                    "the snapshot header has the unknown sections " + unread.keySet());
        }
        clusterVersion = version;
    }

    void restoreFragments(FragmentAssembler restored) {
        fragments = restored;
    }

    /**
     * Prepares this state to stand for the later {@code index}. Its sessions would run a request of
     * the skipped entries a second time. They end instead, which clients have to expect anyway.
     */
    void skipEntries(long index) {
        events.merge(index, Bytes.EMPTY);
        sessions.restore(Bytes.EMPTY);
        fragments = new FragmentAssembler();
        terms = TermHistory.NONE;
        recordedTerm = 0;
    }

    /** The parts of the large commands that are not complete. */
    public List<Fragment> heldFragments() {
        return fragments().held().stream().map(FragmentAssembler.Held::fragment).toList();
    }
}

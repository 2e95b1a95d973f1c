package io.jangada.server.console;

import com.google.common.collect.EvictingQueue;

import io.jangada.node.NodeListener;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.state.ServerStateMachine;

import org.jspecify.annotations.Nullable;

import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * The latest elections, membership changes and snapshots that this member has seen since its start.
 * The Raft, apply and snapshot threads add events, and any thread may read them.
 */
public final class ClusterEventHistory implements NodeListener, ServerStateMachine.ApplyListener {
    /** Snapshots have a ring of their own, so that a busy member does not forget its elections. */
    static final int CLUSTER_EVENTS_MAX = 100;

    static final int SNAPSHOT_EVENTS_MAX = 20;

    enum Kind {
        STARTED,
        LEADER_ELECTED,
        LEADER_LOST,
        LEARNER_ADDED,
        VOTER_ADDED,
        MEMBER_PROMOTED,
        MEMBER_REMOVED,
        ADDRESSES_CHANGED,
        SNAPSHOT_TAKEN,
        SNAPSHOT_EXPORTED,
        SNAPSHOT_RESTORED
    }

    /**
     * @param sequence counts this timeline's events from 1
     * @param member the member that the event is about
     * @param number the term of an election, the store's revision in a snapshot, or else 0
     */
    record Event(long sequence, long timeMillis, Kind kind, ServerId member, long number) {}

    private final ServerId self;
    private final InstantSource clock;
    private final Queue<Event> clusterEvents = EvictingQueue.create(CLUSTER_EVENTS_MAX);
    private final Queue<Event> snapshotEvents = EvictingQueue.create(SNAPSHOT_EVENTS_MAX);
    private long sequence;

    // Owned by the Raft thread.
    private @Nullable ServerId leader;
    private @Nullable Members members;

    public ClusterEventHistory(ServerId self, InstantSource clock) {
        this.self = self;
        this.clock = clock;
        add(clusterEvents, Kind.STARTED, self, 0);
    }

    @Override
    public void leading(long term) {
        following(self, term);
    }

    @Override
    public void following(ServerId newLeader, long term) {
        leader = newLeader;
        add(clusterEvents, Kind.LEADER_ELECTED, newLeader, term);
    }

    @Override
    public void noLeader() {
        if (leader != null) {
            add(clusterEvents, Kind.LEADER_LOST, leader, 0);
            leader = null;
        }
    }

    @Override
    public void membershipChanged(Members next) {
        Members previous = members;
        members = next;
        if (previous == null) {
            return;
        }
        for (ServerId member : next.all()) {
            if (!previous.all().contains(member)) {
                Kind kind = next.isVoter(member) ? Kind.VOTER_ADDED : Kind.LEARNER_ADDED;
                add(clusterEvents, kind, member, 0);
            } else if (next.isVoter(member) && !previous.isVoter(member)) {
                add(clusterEvents, Kind.MEMBER_PROMOTED, member, 0);
            }
        }
        for (ServerId member : previous.all()) {
            if (!next.all().contains(member)) {
                add(clusterEvents, Kind.MEMBER_REMOVED, member, 0);
            }
        }
        if (!previous.equals(next) && previous.withAddresses(next.addresses()).equals(next)) {
            add(clusterEvents, Kind.ADDRESSES_CHANGED, self, 0);
        }
    }

    @Override
    public void snapshotTaken(long revision) {
        add(snapshotEvents, Kind.SNAPSHOT_TAKEN, self, revision);
    }

    @Override
    public void snapshotExported(long revision) {
        add(snapshotEvents, Kind.SNAPSHOT_EXPORTED, self, revision);
    }

    @Override
    public void snapshotRestored(long revision) {
        add(snapshotEvents, Kind.SNAPSHOT_RESTORED, self, revision);
    }

    /** Returns the events, the newest first. */
    List<Event> events() {
        List<Event> events;
        synchronized (this) {
            events = Stream.concat(clusterEvents.stream(), snapshotEvents.stream()).toList();
        }
        return events.stream()
                .sorted(Comparator.comparingLong(Event::sequence).reversed())
                .toList();
    }

    private synchronized void add(Queue<Event> ring, Kind kind, ServerId member, long number) {
        ring.add(new Event(++sequence, clock.millis(), kind, member, number));
    }
}

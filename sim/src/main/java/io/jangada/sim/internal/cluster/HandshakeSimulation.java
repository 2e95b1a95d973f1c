package io.jangada.sim.internal.cluster;

import io.jangada.node.Member;
import io.jangada.node.PeerHandshake;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Runs the product's {@link PeerHandshake} between the hosts, and checks H1 and H2.
 *
 * <p>At regular intervals every member sends a hello to each peer that the network lets it reach.
 * Frames do not wait for the verdict, because the protocol has to be safe without it. While a host
 * is down, its machine takes part as if it had been started on an empty data directory.
 */
public final class HandshakeSimulation implements Extension {
    private static final int HEARTBEATS_PER_ROUND = 3;

    /** How many entries a wiped sole initial member commits by itself in each round. */
    private static final long WIPED_FOUNDER_ENTRIES = 1000;

    /** One process's side of the handshake; the host forwards the transport's calls to it. */
    static final class Endpoint {
        private final ServerId id;
        private final long incarnation;
        final PeerHandshake handshake;
        private final Map<ServerId, Long> remembered;
        private final TreeSet<ServerId> peers;

        private Endpoint(
                ServerId id, long incarnation, Members first, Map<ServerId, Long> remembered) {
            this.id = id;
            this.incarnation = incarnation;
            this.remembered = remembered;
            this.peers = new TreeSet<>(first.all());
            peers.remove(id);
            this.handshake = new PeerHandshake(id, peers);
        }

        void members(Members committed, long index, Members latest) {
            handshake.updateMembers(committed, index, latest);
            if (!latest.voters().isEmpty()) {
                peers.clear();
                peers.addAll(committed.all());
                peers.addAll(latest.all());
                peers.remove(id);
            }
        }
    }

    private final SimWorld<?> world;
    private final Members first;

    /** The endpoint of each host's last start. */
    private final TreeMap<ServerId, Endpoint> started = new TreeMap<>();

    /** The endpoints on empty data directories, of the hosts that are down. */
    private final TreeMap<ServerId, Endpoint> wiped = new TreeMap<>();

    /**
     * @param first the configuration that the cluster begins with
     */
    HandshakeSimulation(SimWorld<?> world, Members first) {
        this.world = world;
        this.first = first;
    }

    /** Returns the endpoint for a host's new process. Remembered incarnations are durable. */
    Endpoint start(ServerId id, long incarnation) {
        Endpoint before = started.get(id);
        Map<ServerId, Long> remembered = before == null ? new TreeMap<>() : before.remembered;
        Endpoint endpoint = new Endpoint(id, incarnation, first, remembered);
        started.put(id, endpoint);
        wiped.remove(id);
        return endpoint;
    }

    @Override
    public void begin() {
        round();
    }

    /** Runs one round of hellos and schedules the next. */
    private void round() {
        for (SimHost<?> host : world.hosts()) {
            Endpoint endpoint = started.get(host.id);
            if (endpoint == null) {
                continue;
            }
            if (host.isUp()) {
                new TreeSet<>(endpoint.peers).forEach(peer -> hello(endpoint, peer));
            } else {
                helloFromEmptyDirectory(endpoint);
            }
        }
        world.after(HEARTBEATS_PER_ROUND * world.heartbeat(), this::round);
    }

    /** Checks a call of {@link io.jangada.node.Stop#removed}. The host keeps running. */
    void endedAsRemoved(ServerId id, String why) {
        world.trace(id, "ends:", why);
        world.count("member ended as removed");
        if (!world.oracle().wasRemoved(id)) {
            world.report(
                    "H1",
                    id
                            + " stopped as removed, but no committed configuration removed"
                            + " it: "
                            + why);
        }
    }

    /** Whether the member on {@code host} refuses {@code peer} whatever its hello says. */
    public boolean refusesAsRemoved(SimHost<?> host, ServerId peer) {
        Endpoint endpoint = started.get(host.id);
        Member<?> member = host.member();
        return endpoint != null
                && member != null
                && endpoint.handshake.isKnownRemoved(peer, member.receiver());
    }

    private void hello(Endpoint from, ServerId to) {
        Endpoint peer = world.host(to).isUp() ? started.get(to) : wiped.get(to);
        Member<?> member = world.host(from.id).member();
        if (peer == null || member == null || !isConnected(from.id, to)) {
            return;
        }
        switch (refusesAsRemoved(world.host(to), from.id)
                ? PeerHandshake.Verdict.REMOVED
                : answer(peer, from)) {
            case MEMBER -> peer.remembered.put(from.id, from.incarnation);
            case STRANGER -> peer.peers.add(from.id);
            case REMOVED -> {
                if (from.handshake.onRemovalReported(to, peer.handshake.commitIndex())) {
                    member.receiver().removed(to);
                }
            }
            case OTHER_INCARNATION ->
                    world.report(
                            "H2",
                            "%s rejected %s, which is running on its own disk"
                                    .formatted(to, from.id));
        }
    }

    /**
     * Sends hellos from a wiped copy of a member, but only to peers that knew the original: the
     * others could not tell the two apart.
     */
    private void helloFromEmptyDirectory(Endpoint original) {
        Endpoint empty = wiped.computeIfAbsent(original.id, ignored -> emptied(original));
        boolean leadsItself = first.equals(Members.of(empty.id));
        if (leadsItself) {
            empty.handshake.updateCommitted(
                    empty.handshake.commitIndex() + WIPED_FOUNDER_ENTRIES, true);
        }
        for (Endpoint peer : started.values()) {
            if (!world.host(peer.id).isUp()
                    || !peer.remembered.containsKey(empty.id)
                    || !isConnected(empty.id, peer.id)) {
                continue;
            }
            if (!leadsItself && world.host(peer.id).isLeader()) {
                empty.handshake.updateLeader(peer.id);
            }
            if (answer(peer, empty) != PeerHandshake.Verdict.OTHER_INCARNATION) {
                world.report(
                        "H2",
                        "%s accepted %s, which came back with an empty disk"
                                .formatted(peer.id, empty.id));
            } else if (empty.handshake.onIncarnationRefused(peer.id)) {
                world.count("member with an empty disk stopped");
            }
        }
    }

    private Endpoint emptied(Endpoint original) {
        Endpoint empty = new Endpoint(original.id, ~original.incarnation, first, new TreeMap<>());
        Members known = first.isVoter(original.id) ? first : Members.NONE;
        empty.members(known, 0, known);
        return empty;
    }

    private static PeerHandshake.Verdict answer(Endpoint peer, Endpoint from) {
        long remembered = peer.remembered.getOrDefault(from.id, 0L);
        return peer.handshake.judge(
                from.id, from.incarnation, from.handshake.belongsAt(), remembered);
    }

    private boolean isConnected(ServerId one, ServerId other) {
        return !world.host(one).isPaused()
                && !world.host(other).isPaused()
                && world.network().isOpen(world.host(one).number, world.host(other).number);
    }
}

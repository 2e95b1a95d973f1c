package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Sizes;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * A seeded random simulation of servers, disks and a network. An entry's size stands in for its
 * content.
 *
 * <p>After every step it checks that a term has one leader, elected by a quorum; that logs match;
 * that committed entries never change and are durable on a quorum of the leader's configuration;
 * that membership changes happen one at a time with overlapping quorums; that messages promise only
 * what is durable; and that reads see all earlier commits.
 */
final class RandomSimulation {
    static final Settings SETTINGS = new Settings(1000, 100, 200, 3, 2, 300, 2000, 8, 16);
    private static final long TICK = 50;

    final TreeMap<String, Integer> hits = new TreeMap<>();
    final SafetyChecker checker = new SafetyChecker();
    private final Random random;
    private final int spares;
    private final ServerId[] ids;
    private final TreeMap<ServerId, RandomServer> servers = new TreeMap<>();
    private final List<Packet> network = new ArrayList<>();
    private long now;
    private long nextTicket = 1;
    private int nextSize = 1;

    /** Receives each message just before the core does. */
    BiConsumer<Raft, Input.Receive> listener = (_, _) -> {};

    private record Packet(ServerId from, ServerId to, Message message) {}

    RandomSimulation(long seed, int count) {
        this(seed, count, 0);
    }

    /**
     * Adds {@code spares} servers without a configuration. If there are any, the membership changes
     * constantly.
     */
    RandomSimulation(long seed, int count, int spares) {
        random = new Random(seed);
        this.spares = spares;
        ids = new ServerId[count + spares];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = new ServerId(i + 1);
        }
        Members first = TestServer.voters(count);
        for (ServerId id : ids) {
            servers.put(id, new RandomServer(this, id, first.isVoter(id) ? first : Members.NONE));
        }
    }

    long timeout(long min, long max) {
        return min + below((int) (max - min));
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    void send(ServerId from, ServerId to, Message message) {
        network.add(new Packet(from, to, message));
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    /**
     * Whether the intact servers would still be a majority if one more log were corrupted. With
     * membership changes the majority may shift, so no log is corrupted then.
     */
    boolean isRepairable() {
        long corrupt =
                servers.values().stream()
                        .filter(server -> server.durableLog.suspectFrom != DurableLog.NONE)
                        .count();
        return spares == 0 && 2 * (corrupt + 1) < ids.length;
    }

    private RandomServer any() {
        return server(ids[random.nextInt(ids.length)]);
    }

    private RandomServer server(ServerId id) {
        return Objects.requireNonNull(servers.get(id));
    }

    boolean isOnDisk(ServerId id, long index) {
        RandomServer server = server(id);
        return server.snapshot.lastIncludedIndex() >= index
                || server.durableLog.has(index, checker.term(index));
    }

    void runWithFaults(int steps) {
        for (int i = 0; i < steps; i++) {
            RandomServer server = any();
            switch (random.nextInt(spares == 0 ? 24 : 32)) {
                case 0, 1 -> server.step(rareInput());
                case 2 -> server.step(new Input.HeartbeatDue());
                case 3, 4 -> server.step(new Input.Propose(nextTicket++, sizes()));
                case 5 -> read(server);
                case 6 -> apply(server);
                case 7 -> {
                    if (oneIn(8)) {
                        server.crash();
                    }
                }
                case 8, 9, 10, 11, 12 -> server.persist();
                case 13 -> server.takeSnapshot();
                case 14 -> {
                    if (oneIn(4)) {
                        server.fetches.clear();
                    } else {
                        server.receiveSnapshot(true);
                    }
                }
                case 24, 25 -> change();
                case 26, 27, 28 -> server.persist();
                default -> deliver(random.nextInt(Math.max(1, network.size())), true);
            }
        }
    }

    /** Requests a random change, usually at the leader and based on its current configuration. */
    private void change() {
        RandomServer server =
                servers.values().stream()
                        .filter(each -> each.raft.status().role() == Standing.LEADER)
                        .max(Comparator.comparingLong(each -> each.raft.status().currentTerm()))
                        .filter(_ -> !oneIn(8))
                        .orElse(any());
        Members expected = oneIn(8) ? any().raft.members() : server.raft.members();
        Members next = new RandomMembershipChange(random, ids).next(server.raft.members());
        server.step(new Input.ChangeMembers(nextTicket++, expected, next));
    }

    private Input rareInput() {
        return switch (random.nextInt(8)) {
            case 0, 1 -> new Input.ElectionElapsed();
            case 2, 3, 4 -> new Input.LeaderSilent();
            case 5 -> oneIn(3) ? new Input.QuorumSilent() : new Input.LeaderSilent();
            case 6 -> new Input.Transfer(nextTicket++, ids[random.nextInt(ids.length)]);
            default -> new Input.Lost(ids[random.nextInt(ids.length)]);
        };
    }

    private Sizes sizes() {
        int[] sizes = new int[1 + random.nextInt(4)];
        for (int i = 0; i < sizes.length; i++) {
            sizes[i] = nextSize++ % 150;
        }
        return Sizes.of(sizes);
    }

    private void read(RandomServer server) {
        long ticket = nextTicket++;
        checker.onReadStarted(ticket);
        server.openReads.add(ticket);
        server.step(new Input.Read(ticket));
    }

    private static void apply(RandomServer server) {
        Long index = server.toApply.poll();
        if (index != null) {
            server.step(new Input.Applied(index));
        }
    }

    private void deliver(int position, boolean faulty) {
        if (network.isEmpty()) {
            return;
        }
        Packet packet = network.get(position);
        boolean duplicate = faulty && oneIn(10);
        boolean lose = faulty && oneIn(8);
        if (!duplicate) {
            network.remove(position);
        }
        if (!lose) {
            Input.Receive received = new Input.Receive(packet.from(), packet.message());
            RandomServer receiver = server(packet.to());
            listener.accept(receiver.raft, received);
            receiver.step(received);
        }
    }

    /**
     * Stops the faults and lets time pass, then checks that there is one leader, the logs are equal
     * and a new entry commits everywhere.
     */
    void healAndVerify() {
        for (int i = 0; i < 1000 && !hasHealed(); i++) {
            now += TICK;
            servers.values().forEach(server -> server.step(new Input.Tick(now)));
            settle();
            if (i % 100 == 99) {
                forceNewerSnapshot();
            }
        }
        assertThat(hasHealed()).as(this::describe).isTrue();
        RandomServer leader = Objects.requireNonNull(leader());
        leader.step(new Input.Propose(nextTicket++, Sizes.of(7)));
        List<RandomServer> members = members(leader);
        members.forEach(this::read);
        settle();
        long last = leader.raft.status().lastLogIndex();
        for (RandomServer server : members) {
            assertThat(server.raft.status().commitIndex()).as(this::describe).isEqualTo(last);
            assertThat(server.raft.members()).isEqualTo(leader.raft.members());
            assertThat(server.openReads).as(this::describe).isEmpty();
        }
    }

    private @Nullable RandomServer leader() {
        return servers.values().stream()
                .filter(server -> server.raft.status().role() == Standing.LEADER)
                .max(Comparator.comparingLong(server -> server.raft.status().currentTerm()))
                .orElse(null);
    }

    private List<RandomServer> members(RandomServer leader) {
        return leader.raft.members().all().stream().map(this::server).toList();
    }

    /**
     * Forces a newer snapshot, which a server with suspect entries after the offered one is waiting
     * for.
     */
    private void forceNewerSnapshot() {
        hit("peace-needs-a-later-snapshot");
        servers.values().forEach(server -> server.step(new Input.Propose(nextTicket++, sizes())));
        settle();
        servers.values().forEach(RandomServer::takeSnapshot);
    }

    void hit(String name) {
        hits.merge(name, 1, Integer::sum);
    }

    private void settle() {
        boolean busy = true;
        while (busy) {
            busy = !network.isEmpty();
            deliver(0, false);
            for (RandomServer server : servers.values()) {
                busy |= !server.pendingWrites.isEmpty() || !server.toApply.isEmpty();
                busy |= !server.fetches.isEmpty();
                server.receiveSnapshot(false);
                server.persist();
                apply(server);
            }
        }
    }

    /** Whether all automatic changes have finished and all members have the same log. */
    private boolean hasHealed() {
        RandomServer leader = leader();
        if (leader == null) {
            return false;
        }
        long last = leader.raft.status().lastLogIndex();
        Members members = leader.raft.members();
        return !members.isJoint()
                && members.joining().isEmpty()
                && members.isVoter(leader.self)
                && members(leader).stream()
                        .allMatch(server -> {
                            Status status = server.raft.status();
                            return leader.self.equals(status.leader())
                                    && status.lastLogIndex() == last
                                    && status.commitIndex() == last
                                    && status.durableIndex() == last
                                    && server.openReads.isEmpty();
                        });
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        servers.values()
                .forEach(server ->
                        text.append(server.raft.status())
                                .append(server.raft.members())
                                .append(server.raft.peers())
                                .append(server.openReads)
                                .append('\n'));
        return text.toString();
    }
}

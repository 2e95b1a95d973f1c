package io.jangada.playground.cluster;

import io.jangada.playground.timeline.ServerNames;
import io.jangada.playground.timeline.TimelineEvent.Tone;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Carries out actions, and writes each of them to the event log. */
final class ActionHandler {
    private final Environment environment;
    private final List<SimulatedServer> servers;

    /** Each write sets x to the next number. */
    private long lastValue;

    ActionHandler(Environment environment, List<SimulatedServer> servers) {
        this.environment = environment;
        this.servers = servers;
    }

    void handle(Action action) {
        long target = action.target();
        switch (action.type()) {
            case STOP -> onServer(target, this::stop);
            case POWER_OFF -> onServer(target, this::powerOff);
            case RESTART -> onServer(target, this::restart);
            case TIME_OUT -> onProcess(target, this::timeOut);
            case WRITE -> onProcess(target, this::write);
            case READ -> onProcess(target, this::read);
            case SNAPSHOT -> onProcess(target, ServerProcess::takeSnapshot);
            case TOGGLE_SLOW_DISK -> onServer(target, this::toggleSlowDisk);
            case TRANSFER -> onServer(target, this::transfer);
            case DROP -> drop(target);
            case PARTITION -> partition(serversIn(target));
            case RECONNECT -> reconnect(serversIn(target));
            case ADD_LEARNER -> {
                if (target == 0) {
                    onLeader(this::addNewServer);
                } else {
                    onServer(target, server -> onLeader(leader -> addLearner(leader, server.id())));
                }
            }
            case PROMOTE -> onServer(target, server -> onLeader(leader -> promote(leader, server)));
            case REMOVE -> onServer(target, server -> onLeader(leader -> remove(leader, server)));
            case SET_VOTERS -> onLeader(leader -> setVoters(leader, serversIn(target)));
            case FIX_TIMEOUT -> onServer(target, server -> server.fixTimeout(action.millis()));
            case END_SCRIPT -> {
                servers.forEach(server -> server.fixTimeout(0));
                environment.network.startJitter();
            }
        }
    }

    private void stop(SimulatedServer server) {
        if (server.process() == null) {
            warn(server.name() + " is not running.");
        } else {
            announce("The process of " + server.name() + " stops.");
            server.stop();
            notifyPeers(server, peer -> peer.onConnectionClosed(server.id()));
        }
    }

    /** A script decides the order of elections, so its servers notice no connections. */
    private void notifyPeers(SimulatedServer of, Consumer<ServerProcess> notice) {
        for (SimulatedServer peer : servers) {
            ServerProcess process = peer.process();
            if (process != null
                    && !peer.hasFixedTimeout()
                    && !environment.network.isCut(of.id(), peer.id())) {
                notice.accept(process);
            }
        }
    }

    private void powerOff(SimulatedServer server) {
        announce(server.name() + " loses power.");
        server.powerOff();
    }

    private void restart(SimulatedServer server) {
        announce(server.name() + " restarts from its disk.");
        notifyPeers(server, peer -> peer.onConnectionAccepted(server.id()));
        server.start();
    }

    private void timeOut(ServerProcess process) {
        if (process.raft().status().role() == Standing.LEADER) {
            warn(name(process) + " is a leader, which has no election timer.");
        } else {
            announce("The election timer of " + name(process) + " is made to expire.");
            process.timeOut();
        }
    }

    private void write(ServerProcess process) {
        announce("A client asks " + name(process) + " to write x=" + ++lastValue + ".");
        process.write(lastValue);
    }

    private void read(ServerProcess process) {
        announce("A client asks " + name(process) + " to read x.");
        process.read();
    }

    private void toggleSlowDisk(SimulatedServer server) {
        server.disk().toggleSlow();
        announce(
                "The disk of "
                        + server.name()
                        + (server.disk().isSlow()
                                ? " becomes ten times slower."
                                : " is fast again."));
    }

    private void transfer(SimulatedServer successor) {
        onLeader(leader -> {
            announce(name(leader) + " is asked to hand over to " + successor.name() + ".");
            leader.transferTo(successor.id());
        });
    }

    private void drop(long id) {
        Envelope dropped = environment.network.drop(environment.nowMicros, id);
        if (dropped == null) {
            warn("That message is not in flight.");
        } else {
            announce(
                    "The %s from %s to %s is dropped."
                            .formatted(
                                    dropped.message().getClass().getSimpleName(),
                                    ServerNames.of(dropped.from()),
                                    ServerNames.of(dropped.to())));
        }
    }

    private void partition(SortedSet<ServerId> side) {
        SortedSet<ServerId> others = serversIn(-1);
        others.removeAll(side);
        if (side.isEmpty() || others.isEmpty()) {
            warn("A partition needs a server on each side.");
            return;
        }
        side.forEach(one -> others.forEach(other -> environment.network.setCut(one, other, true)));
        announce(
                "The network separates "
                        + ServerNames.list(side)
                        + " from "
                        + ServerNames.list(others)
                        + ".");
    }

    private void reconnect(SortedSet<ServerId> some) {
        some.forEach(one ->
                servers.forEach(other -> environment.network.setCut(one, other.id(), false)));
        announce(
                some.size() == servers.size()
                        ? "The network heals."
                        : "The network reconnects " + ServerNames.list(some) + ".");
    }

    private void addNewServer(ServerProcess leader) {
        if (servers.size() == ClusterSettings.SERVERS_MAX) {
            warn("A run has at most " + ClusterSettings.SERVERS_MAX + " servers.");
            return;
        }
        ServerId id = new ServerId(servers.size() + 1L);
        addLearner(leader, id);
        if (leader.raft().members().learners().contains(id)) {
            SimulatedServer added = new SimulatedServer(id, Members.NONE, environment);
            servers.add(added);
            environment.network.placeBeside(id, leader.raft().status().self());
            added.start();
        }
    }

    private void addLearner(ServerProcess leader, ServerId id) {
        Members members = leader.raft().members();
        if (members.all().contains(id)) {
            warn(ServerNames.of(id) + " is a member already.");
        } else {
            announce(name(leader) + " is asked to add " + ServerNames.of(id) + " as a learner.");
            leader.changeMembers(members.withLearner(id));
        }
    }

    private void promote(ServerProcess leader, SimulatedServer learner) {
        Members members = leader.raft().members();
        if (members.learners().contains(learner.id())) {
            announce(name(leader) + " is asked to promote " + learner.name() + " to a voter.");
            leader.changeMembers(members.promote(learner.id()));
        } else {
            warn(learner.name() + " is not a learner.");
        }
    }

    private void remove(ServerProcess leader, SimulatedServer server) {
        Members members = leader.raft().members();
        if (!members.all().contains(server.id())) {
            warn(server.name() + " is not a member.");
        } else if (members.voters().stream().allMatch(server.id()::equals)) {
            warn("The last voter cannot be removed.");
        } else {
            announce(name(leader) + " is asked to remove " + server.name() + ".");
            leader.changeMembers(members.without(server.id()));
        }
    }

    private void setVoters(ServerProcess leader, SortedSet<ServerId> voters) {
        SortedSet<ServerId> learners = leader.raft().members().all();
        if (voters.isEmpty() || !learners.containsAll(voters)) {
            warn("The voters must be one or more of the members.");
            return;
        }
        learners.removeAll(voters);
        announce(name(leader) + " is asked to make " + ServerNames.list(voters) + " the voters.");
        leader.changeMembers(
                new Members(voters, new TreeSet<>(), learners, new TreeSet<>(), Bytes.EMPTY));
    }

    private SortedSet<ServerId> serversIn(long set) {
        SortedSet<ServerId> ids = new TreeSet<>();
        for (int i = 0; i < servers.size(); i++) {
            if (((set >> i) & 1) == 1) {
                ids.add(servers.get(i).id());
            }
        }
        return ids;
    }

    private void onServer(long number, Consumer<SimulatedServer> action) {
        if (number < 1 || number > servers.size()) {
            warn("There is no server " + number + ".");
        } else {
            action.accept(servers.get((int) number - 1));
        }
    }

    private void onProcess(long number, Consumer<ServerProcess> action) {
        onServer(
                number,
                server -> {
                    ServerProcess process = server.process();
                    if (process == null) {
                        warn(server.name() + " is not running.");
                    } else {
                        action.accept(process);
                    }
                });
    }

    /** An operator's request goes to the leader with the highest term. */
    private void onLeader(Consumer<ServerProcess> action) {
        servers.stream()
                .map(SimulatedServer::process)
                .filter(Objects::nonNull)
                .filter(process -> process.raft().status().role() == Standing.LEADER)
                .max(Comparator.comparingLong(process -> process.raft().status().currentTerm()))
                .ifPresentOrElse(action, () -> warn("There is no leader to ask."));
    }

    private static String name(ServerProcess process) {
        return ServerNames.of(process.raft().status().self());
    }

    private void announce(String text) {
        environment.log(Tone.ACTION, text);
    }

    private void warn(String text) {
        environment.log(Tone.WARNING, text);
    }
}

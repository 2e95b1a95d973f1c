package io.jangada.raft.internal;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.check.Check;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A cluster of real cores whose network and disks a test controls. No message is delivered or lost
 * unless the test says so. Writes become durable at once by default; see {@link
 * #setPersistImmediately(boolean)}.
 */
final class TestCluster {
    /** A message in flight. */
    record Envelope(ServerId from, ServerId to, Message message) {}

    private final TreeMap<ServerId, TestServer> servers = new TreeMap<>();
    private final List<ServerId> down = new ArrayList<>();
    private final List<ServerId> isolated = new ArrayList<>();
    private final List<Envelope> inFlight = new ArrayList<>();
    private final BiConsumer<ServerId, Output> observer;
    private boolean persistImmediately = true;

    /** {@code observer} receives every output of every server. */
    TestCluster(BiConsumer<ServerId, Output> observer) {
        this.observer = observer;
    }

    void add(TestServer server) {
        servers.put(server.self(), server);
    }

    TestServer server(ServerId id) {
        return Objects.requireNonNull(servers.get(id), "no server " + id);
    }

    List<TestServer> servers() {
        return List.copyOf(servers.values());
    }

    boolean isDown(ServerId id) {
        return down.contains(id);
    }

    void setPersistImmediately(boolean immediately) {
        persistImmediately = immediately;
        servers().forEach(this::collect);
    }

    void step(ServerId id, Input input) {
        Check.that(!isDown(id), "server " + id + " is down");
        collect(server(id).step(input));
    }

    void persist(ServerId id) {
        collect(server(id).persist());
    }

    void persistHardState(ServerId id, int count) {
        collect(server(id).persistHardState(count));
    }

    void persistLog(ServerId id, int count) {
        collect(server(id).persistLog(count));
    }

    /** Crashes and restarts a server in one step. Messages in flight stay in flight. */
    void reboot(ServerId id, int saves, int entries, long suspectFrom) {
        server(id).reboot(saves, entries, suspectFrom);
    }

    void crash(ServerId id) {
        server(id).crash();
        down.add(id);
        inFlight.removeIf(envelope -> envelope.to().equals(id));
    }

    void restart(ServerId id) {
        down.remove(id);
    }

    /** Partitions a server from the others: all its messages, in both directions, are lost. */
    void isolate(ServerId id) {
        isolated.add(id);
        inFlight.removeIf(envelope -> envelope.to().equals(id) || envelope.from().equals(id));
    }

    void heal() {
        isolated.clear();
    }

    List<Envelope> inFlight() {
        return List.copyOf(inFlight);
    }

    int drop(Predicate<Envelope> filter) {
        int before = inFlight.size();
        inFlight.removeIf(filter);
        return before - inFlight.size();
    }

    /** Delivers the oldest matching message, and returns false if there is none. */
    boolean deliverOne(Predicate<Envelope> filter, Consumer<Envelope> announce) {
        for (Envelope envelope : inFlight) {
            if (filter.test(envelope)) {
                inFlight.remove(envelope);
                arrive(envelope, announce);
                return true;
            }
        }
        return false;
    }

    /** Delivers the {@code number}th matching message, counted from 1. */
    void deliver(Predicate<Envelope> filter, int number, Consumer<Envelope> announce) {
        arrive(inFlight.remove(indexOf(filter, number)), announce);
    }

    /** Delivers a duplicate of that message, which stays in flight. */
    void deliverCopy(Predicate<Envelope> filter, int number, Consumer<Envelope> announce) {
        arrive(inFlight.get(indexOf(filter, number)), announce);
    }

    private int indexOf(Predicate<Envelope> filter, int number) {
        int seen = 0;
        for (int index = 0; index < inFlight.size(); index++) {
            if (filter.test(inFlight.get(index)) && ++seen == number) {
                return index;
            }
        }
        throw new IllegalStateException("no such message is in flight");
    }

    private void arrive(Envelope envelope, Consumer<Envelope> announce) {
        announce.accept(envelope);
        step(envelope.to(), new Input.Receive(envelope.from(), envelope.message()));
    }

    private void collect(TestServer server) {
        if (persistImmediately) {
            server.persist();
        }
        for (Output output : server.outputs()) {
            observer.accept(server.self(), output);
            if (output instanceof Output.Send send) {
                enqueue(new Envelope(server.self(), send.to(), send.message()));
            }
        }
        server.clearOutputs();
    }

    private void enqueue(Envelope envelope) {
        if (!isolated.contains(envelope.from())
                && !isolated.contains(envelope.to())
                && !down.contains(envelope.to())) {
            inFlight.add(envelope);
        }
    }
}

package io.jangada.playground.cluster;

import static io.jangada.playground.cluster.ClusterSettings.SERVERS_MAX;

import io.jangada.playground.timeline.ServerNames;
import io.jangada.playground.timeline.TimelineBuilder;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.sim.internal.chance.KeyedRandom;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/** The links between the servers. Each keeps the order of its messages, as TCP does. */
final class SimulatedNetwork {
    private static final long NEIGHBOUR_LATENCY_MICROS = 10_000;
    private static final long FAR_LATENCY_MICROS = 14_000;
    private static final long JITTER_MICROS = 2_000;
    private static final long LATENCY_MAX_MICROS = 30_000;

    /** The gap between two arrivals on one link, which keeps their dots apart. */
    private static final long SPACING_MICROS = 1_800;

    private final ClusterSettings settings;
    private final TimelineBuilder timeline;
    private final KeyedRandom random;
    private final PriorityQueue<Envelope> inFlight =
            new PriorityQueue<>(
                    Comparator.comparingLong(Envelope::nextEventAt)
                            .thenComparingLong(Envelope::id));
    private final boolean[][] cut = new boolean[SERVERS_MAX + 1][SERVERS_MAX + 1];
    private final long[][] lastArrival = new long[SERVERS_MAX + 1][SERVERS_MAX + 1];
    private long lastId;
    private boolean jitter;

    SimulatedNetwork(ClusterSettings settings, TimelineBuilder timeline) {
        this.settings = settings;
        this.timeline = timeline;
        this.random = KeyedRandom.of(settings.seed(), "network", 0);
    }

    void startJitter() {
        jitter = true;
    }

    void send(long now, ServerId from, ServerId to, Message message, List<LogEntry> content) {
        int source = (int) from.value();
        int target = (int) to.value();
        int distance = Math.abs(source - target);
        boolean neighbours = distance == 1 || distance == settings.servers() - 1;
        long latency = neighbours ? NEIGHBOUR_LATENCY_MICROS : FAR_LATENCY_MICROS;
        if (jitter) {
            latency += Math.floorMod(random.bits(), JITTER_MICROS);
        }
        long arrivesAt =
                Math.clamp(
                        lastArrival[source][target] + SPACING_MICROS,
                        now + latency,
                        now + LATENCY_MAX_MICROS);
        lastArrival[source][target] = arrivesAt;
        inFlight.add(new Envelope(++lastId, from, to, message, content, now, arrivesAt, false));
    }

    long nextEventAt() {
        return inFlight.isEmpty() ? Long.MAX_VALUE : inFlight.element().nextEventAt();
    }

    /**
     * Moves the messages that are due, and returns whether any arrived or was lost.
     *
     * @param receiver takes a message, or returns false if its server is down
     */
    boolean advance(long now, Predicate<Envelope> receiver) {
        boolean ended = false;
        while (nextEventAt() <= now) {
            Envelope envelope = inFlight.remove();
            if (envelope.pastMiddle()) {
                show(envelope, receiver.test(envelope) ? null : now);
                ended = true;
            } else if (isLost(envelope)) {
                show(envelope, now);
                ended = true;
            } else {
                inFlight.add(envelope.afterMiddle());
            }
        }
        return ended;
    }

    boolean isCut(ServerId from, ServerId to) {
        return cut[(int) from.value()][(int) to.value()];
    }

    private boolean isLost(Envelope envelope) {
        return isCut(envelope.from(), envelope.to())
                || Math.floorMod(random.bits(), 100) < settings.lossPercent();
    }

    /** Drops a message and returns it, or returns null if it is not in flight. */
    @Nullable Envelope drop(long now, long id) {
        Envelope found = inFlight.stream().filter(each -> each.id() == id).findFirst().orElse(null);
        if (found != null) {
            inFlight.remove(found);
            show(found, now);
        }
        return found;
    }

    /** Cuts or restores the link between two servers, in both directions. */
    void setCut(ServerId one, ServerId other, boolean isCut) {
        cut[(int) one.value()][(int) other.value()] = isCut;
        cut[(int) other.value()][(int) one.value()] = isCut;
    }

    /** Puts a new server on the same side of every partition as {@code neighbour}. */
    void placeBeside(ServerId added, ServerId neighbour) {
        for (int other = 1; other <= SERVERS_MAX; other++) {
            setCut(added, new ServerId(other), cut[(int) neighbour.value()][other]);
        }
    }

    List<List<String>> cutLinks() {
        List<List<String>> links = new ArrayList<>();
        for (int one = 1; one <= SERVERS_MAX; one++) {
            for (int other = one + 1; other <= SERVERS_MAX; other++) {
                if (cut[one][other]) {
                    links.add(
                            List.of(
                                    ServerNames.of(new ServerId(one)),
                                    ServerNames.of(new ServerId(other))));
                }
            }
        }
        return links;
    }

    List<Envelope> inFlight() {
        return inFlight.stream().sorted(Comparator.comparingLong(Envelope::id)).toList();
    }

    /** Forgets the messages in flight without showing them. */
    void clear() {
        inFlight.clear();
    }

    /** Adds the messages that are still in flight to the timeline. */
    void finish() {
        inFlight().forEach(envelope -> show(envelope, null));
    }

    private void show(Envelope envelope, @Nullable Long lostAt) {
        timeline.addMessage(
                envelope.id(),
                envelope.from(),
                envelope.to(),
                envelope.message(),
                envelope.sentAt(),
                envelope.arrivesAt(),
                lostAt);
    }
}

package io.jangada.sim.internal.cluster;

import io.jangada.node.Frame;
import io.jangada.node.internal.wire.TrafficClass;
import io.jangada.sim.chance.KeyedRandom;
import io.jangada.sim.world.Coverage;
import io.jangada.sim.world.Setup;

/**
 * The simulated network between members, with latency, partitions, loss and duplication. Each
 * direction has three connections, as in the product.
 */
public final class SimNetwork {
    /** Receives the frames that arrive. */
    interface DeliveryHandler {
        void onArrival(int from, int to, Frame frame);
    }

    private static final long DUPLICATE_DELAY_MAX_NANOS = 60_000_000_000L;

    /** The link from one member to another, in one direction. */
    private static final class DirectedLink {
        final KeyedRandom random;
        long cutUntil;
        long clogUntil;

        /** Incremented when the connections are reset, which drops the messages in flight. */
        int generation;

        /** The arrival time of the last message of each connection, to keep messages in order. */
        final long[] lastArrival = new long[3];

        DirectedLink(KeyedRandom random) {
            this.random = random;
        }
    }

    private final DirectedLink[][] links;
    private final EventScheduler eventQueue;
    private final Setup.Pace pace;
    private final Coverage coverage;
    private final DeliveryHandler handler;
    private double loss;
    private double duplicates;
    private double delays;
    private long stormUntil;

    SimNetwork(
            long seed,
            Setup setup,
            EventScheduler eventQueue,
            Coverage coverage,
            DeliveryHandler handler) {
        this.eventQueue = eventQueue;
        this.pace = setup.pace();
        this.coverage = coverage;
        this.handler = handler;
        this.links = new DirectedLink[setup.members()][setup.members()];
        for (int from = 0; from < links.length; from++) {
            for (int to = 0; to < links.length; to++) {
                links[from][to] =
                        new DirectedLink(KeyedRandom.of(seed, "network", 64L * from + to));
            }
        }
    }

    /** Sends a frame. Members are numbered from 0 in this class. */
    void send(int from, int to, Frame frame) {
        DirectedLink link = links[from][to];
        long now = eventQueue.now();
        if (link.cutUntil > now) {
            coverage.count("message cut off");
            return;
        }
        long delay = link.random.spread(pace.netMin(), pace.netMax());
        boolean inStorm = stormUntil > now;
        if (inStorm && link.random.happens(loss)) {
            coverage.count("message lost");
            return;
        }
        if (inStorm && link.random.happens(delays)) {
            coverage.count("message late");
            delay += link.random.spread(pace.netMax(), 100 * pace.netMax());
        }
        boolean late = inStorm && delays > 0;
        long time = Math.max(now + delay, link.clogUntil);
        if (pace.ordered() && !late) {
            int connection = connection(frame);
            time = Math.max(time, link.lastArrival[connection]);
            link.lastArrival[connection] = time;
        }
        deliver(link, time, from, to, frame);
        if (inStorm && link.random.happens(duplicates)) {
            coverage.count("message twice");
            long again = link.random.spread(pace.netMin(), DUPLICATE_DELAY_MAX_NANOS);
            deliver(link, time + again, from, to, frame);
        }
    }

    private static int connection(Frame frame) {
        return switch (TrafficClass.of(frame.message())) {
            case APPEND -> 0;
            case CONTROL -> 1;
            case BULK -> 2;
        };
    }

    private void deliver(DirectedLink link, long time, int from, int to, Frame frame) {
        int generation = link.generation;
        eventQueue.at(
                time,
                () -> {
                    if (link.clogUntil > eventQueue.now()) {
                        coverage.count("message clogged");
                        deliver(link, link.clogUntil, from, to, frame);
                    } else if (link.generation != generation) {
                        coverage.count("message reset");
                    } else if (link.cutUntil > eventQueue.now()) {
                        coverage.count("message cut off");
                    } else {
                        handler.onArrival(from, to, frame);
                    }
                });
    }

    /** Whether a request and its response could pass between the two members now. */
    public boolean isOpen(int one, int other) {
        DirectedLink there = links[one][other];
        DirectedLink back = links[other][one];
        return Math.max(Math.max(there.cutUntil, back.cutUntil), there.clogUntil)
                <= eventQueue.now();
    }

    void cut(int from, int to, long until) {
        links[from][to].cutUntil = Math.max(links[from][to].cutUntil, until);
    }

    void clog(int one, int other, long until) {
        links[one][other].clogUntil = until;
        links[other][one].clogUntil = until;
    }

    void reset(int one, int other) {
        links[one][other].generation++;
        links[other][one].generation++;
    }

    void storm(double newLoss, double newDuplicates, double newDelays, long until) {
        loss = newLoss;
        duplicates = newDuplicates;
        delays = newDelays;
        stormUntil = until;
    }

    /** Ends all network faults. */
    void heal() {
        stormUntil = 0;
        for (DirectedLink[] row : links) {
            for (DirectedLink link : row) {
                link.cutUntil = 0;
                link.clogUntil = 0;
            }
        }
    }
}

package io.jangada.playground.cluster;

import io.jangada.playground.timeline.TimelineEvent.Tone;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The state machine of one process, which is the variable x, and the clients that wait for it. */
final class Register {
    private final String server;
    private final Environment environment;
    private final Set<Long> writes = new TreeSet<>();

    /** The read index of each waiting read, by ticket; the maximum until the core has given one. */
    private final Map<Long, Long> reads = new TreeMap<>();

    private long appliedIndex;
    private long value;

    Register(String server, Environment environment) {
        this.server = server;
        this.environment = environment;
    }

    long value() {
        return value;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    int pendingReads() {
        return reads.size();
    }

    void awaitWrite(long written) {
        writes.add(written);
    }

    void awaitRead(long ticket, long readIndex) {
        reads.put(ticket, readIndex);
    }

    /** Forgets a read that the core has refused, and returns false if the ticket is no read's. */
    boolean cancelRead(long ticket) {
        return reads.remove(ticket) != null;
    }

    /** Applies the entries up to {@code commitIndex}, and responds to the clients that waited. */
    void apply(StoredState stored, long commitIndex) {
        while (appliedIndex < commitIndex) {
            LogEntry entry = stored.entry(++appliedIndex);
            if (entry.isWrite()) {
                value = entry.value();
                if (writes.remove(value)) {
                    environment.log(
                            Tone.SUCCESS,
                            server + " tells the client that x=" + value + " is written.");
                }
            }
        }
        for (long ticket : reads.keySet().stream().toList()) {
            if (reads.getOrDefault(ticket, Long.MAX_VALUE) <= appliedIndex) {
                reads.remove(ticket);
                environment.log(Tone.SUCCESS, server + " responds to the read: x=" + value + ".");
            }
        }
    }
}

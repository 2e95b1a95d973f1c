package io.jangada.playground.cluster;

import io.jangada.playground.timeline.TimelineEvent.Tone;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The state machine of one process, which is the variable x, and the clients that wait for it. */
final class Register {
    /** How long a client waits for the outcome of its write. */
    private static final long WRITE_TIMEOUT_MICROS = 2_000_000;

    /** The term of a write that has not reached this server's log. */
    private static final long NO_TERM = Long.MAX_VALUE;

    private record PendingWrite(long ticket, long deadlineMicros, long term) {}

    private final String server;
    private final Environment environment;

    /** The waiting writes, by their value. */
    private final Map<Long, PendingWrite> writes = new TreeMap<>();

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

    void awaitWrite(long ticket, long written) {
        writes.put(
                written,
                new PendingWrite(ticket, environment.nowMicros + WRITE_TIMEOUT_MICROS, NO_TERM));
    }

    /** Notes the term in which a waiting write has reached this server's log. */
    void onAppended(LogEntry entry) {
        if (entry.isWrite()) {
            writes.computeIfPresent(
                    entry.value(),
                    (_, write) ->
                            new PendingWrite(write.ticket(), write.deadlineMicros(), entry.term()));
        }
    }

    /** Forgets a write that the core has refused, and returns false if the ticket is no write's. */
    boolean cancelWrite(long ticket) {
        return writes.values().removeIf(write -> write.ticket() == ticket);
    }

    /** Ends the waiting writes, because the process has stopped. */
    void disconnectClients() {
        endWrites(_ -> true, "is cut short by the stop of " + server + ": its outcome is unknown");
    }

    private void endWrites(Predicate<PendingWrite> hasEnded, String outcome) {
        for (Map.Entry<Long, PendingWrite> write : new TreeMap<>(writes).entrySet()) {
            if (hasEnded.test(write.getValue())) {
                writes.remove(write.getKey());
                environment.log(
                        Tone.WARNING, "The write of x=" + write.getKey() + " " + outcome + ".");
            }
        }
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
                if (writes.remove(value) != null) {
                    environment.log(
                            Tone.SUCCESS,
                            server + " tells the client that x=" + value + " is written.");
                }
            }
            // Terms never fall along the log, so no entry of an earlier term can follow this one.
            endWrites(
                    write -> write.term() < entry.term(),
                    "has failed: a later leader has overwritten its entry");
        }
        endWrites(
                write -> write.deadlineMicros() <= environment.nowMicros,
                "has timed out: its outcome is unknown");
        for (long ticket : reads.keySet().stream().toList()) {
            if (reads.getOrDefault(ticket, Long.MAX_VALUE) <= appliedIndex) {
                reads.remove(ticket);
                environment.log(Tone.SUCCESS, server + " responds to the read: x=" + value + ".");
            }
        }
    }
}

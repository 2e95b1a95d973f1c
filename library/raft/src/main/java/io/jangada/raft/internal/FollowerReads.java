package io.jangada.raft.internal;

import io.jangada.raft.Malformed;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The reads at a follower that are waiting for a read index from the leader (Raft thesis §6.4).
 *
 * <p>At most {@link #REQUESTS_IN_FLIGHT_MAX} ReadIndex requests are in flight. Reads that arrive
 * while that many are outstanding share the next request.
 */
final class FollowerReads {
    static final int REQUESTS_IN_FLIGHT_MAX = 4;

    /** One ReadIndex request and the tickets of the reads that its response will serve. */
    record Request(long token, List<Long> tickets) {}

    /** The requests that have been sent and not yet answered, oldest first. */
    private final ArrayDeque<Request> inFlight = new ArrayDeque<>();

    /** The tickets of the reads that no request covers yet. */
    private List<Long> unsent = new ArrayList<>();

    /** The number of reads held here, both in flight and unsent. */
    private int count;

    /**
     * Requests with a token below this one were sent before the current heartbeat interval began.
     */
    private long overdueBelowToken;

    int count() {
        return count;
    }

    void add(long ticket) {
        unsent.add(ticket);
        count++;
    }

    /** Whether some reads need a request and the in-flight limit allows another one. */
    boolean shouldSendRequest() {
        return !unsent.isEmpty() && inFlight.size() < REQUESTS_IN_FLIGHT_MAX;
    }

    /** Records that the request {@code token} is sent on behalf of all unsent reads. */
    void startRequest(long token) {
        inFlight.add(new Request(token, unsent));
        unsent = new ArrayList<>();
    }

    /**
     * Removes the request {@code token} and returns its reads; empty if the response is a
     * duplicate.
     */
    List<Long> completeRequest(long token) {
        for (Iterator<Request> iterator = inFlight.iterator(); iterator.hasNext(); ) {
            Request request = iterator.next();
            if (request.token() == token) {
                iterator.remove();
                count -= request.tickets().size();
                return request.tickets();
            }
        }
        return List.of();
    }

    /**
     * Returns the tokens of the requests that have gone unanswered for a whole heartbeat interval,
     * and starts the next interval. Call it once per interval.
     */
    List<Long> pollOverdueTokens(long nextToken) {
        List<Long> tokens = new ArrayList<>();
        for (Request request : inFlight) {
            if (request.token() - overdueBelowToken < 0) {
                tokens.add(request.token());
            }
        }
        overdueBelowToken = nextToken;
        return tokens;
    }

    List<Long> tickets() {
        List<Long> all = new ArrayList<>();
        inFlight.forEach(request -> all.addAll(request.tickets()));
        all.addAll(unsent);
        return all;
    }

    void encode(CodecWriter to) {
        to.writeVarint(inFlight.size());
        for (Request request : inFlight) {
            to.writeVarint(request.token());
            to.writeList(request.tickets(), to::writeVarint);
        }
        to.writeList(unsent, to::writeVarint);
        to.writeVarint(overdueBelowToken);
    }

    void decode(CodecReader from) throws Malformed {
        int requests = from.readCount();
        for (int i = 0; i < requests; i++) {
            long token = from.readVarint();
            inFlight.add(new Request(token, decodeTickets(from)));
        }
        unsent = decodeTickets(from);
        count = tickets().size();
        overdueBelowToken = from.readVarint();
    }

    private static List<Long> decodeTickets(CodecReader from) throws Malformed {
        int count = from.readCount();
        List<Long> tickets = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            tickets.add(from.readVarint());
        }
        return tickets;
    }
}

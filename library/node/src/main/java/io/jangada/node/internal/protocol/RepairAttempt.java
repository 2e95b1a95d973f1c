package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wal.DamagedEntry;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The search for an intact copy of one entry: what each peer has said about it so far. */
final class RepairAttempt {
    /** Not final, or the model checker would take it for a setting. */
    DamagedEntry entry;

    private final TreeMap<ServerId, Response> responses = new TreeMap<>();

    private record Response(Availability availability, long durableTerm) {}

    RepairAttempt(DamagedEntry entry) {
        this.entry = entry;
    }

    void onResponse(ServerId from, Availability availability, long durableTerm) {
        responses.put(from, new Response(availability, durableTerm));
    }

    /** A peer that has restarted may have other files now. */
    void onConnected(ServerId peer) {
        responses.remove(peer);
    }

    /**
     * The peers that lacked the entry in {@code term}, after which no older leader reached them.
     */
    SortedSet<ServerId> absentIn(long term) {
        SortedSet<ServerId> absent = new TreeSet<>();
        responses.forEach((peer, response) -> {
            if (response.availability == Availability.ABSENT && response.durableTerm == term) {
                absent.add(peer);
            }
        });
        return absent;
    }

    boolean isAppliedByPeer() {
        return responses.values().stream()
                .anyMatch(response -> response.availability == Availability.APPLIED);
    }

    /** Whether {@code peer} has said that it has neither the entry nor a state that includes it. */
    boolean cannotHelp(ServerId peer) {
        return said(peer, Availability.DAMAGED) || said(peer, Availability.ABSENT);
    }

    /** Whether so many voters lack the entry that a leader can discard or overwrite it. */
    boolean isAbsentAtMajority(Members members) {
        long absent =
                members.voters().stream().filter(peer -> said(peer, Availability.ABSENT)).count();
        return 2 * absent > members.voters().size();
    }

    private boolean said(ServerId peer, Availability availability) {
        Response response = responses.get(peer);
        return response != null && response.availability == availability;
    }

    /** Names the entry and what each of {@code peers} has of it. */
    MissingCopy report(SortedSet<ServerId> peers) {
        SortedMap<ServerId, String> answers = new TreeMap<>();
        for (ServerId peer : peers) {
            Response response = responses.get(peer);
            String said =
                    response == null
                            ? "no response"
                            : response.availability.name().toLowerCase(Locale.ROOT);
            answers.put(peer, said);
        }
        return new MissingCopy(entry.index(), entry.term(), entry.where(), answers);
    }
}

package io.jangada.cli.tool;

import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.internal.EndpointReport;
import io.jangada.api.internal.StatusHistory;
import io.jangada.kv.Histories;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.recover.Copy;
import io.jangada.server.recover.Copy.State;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Describes running members for {@code recover}, from what they have told the client. */
final class EndpointCopies {
    private EndpointCopies() {}

    static Copy of(EndpointReport report) {
        String name = report.endpoint();
        if (!report.failure().isEmpty()) {
            return Copy.unread(
                    name,
                    Copy.Kind.ENDPOINT,
                    report.isSilent() ? State.SILENT : State.NO_STATUS,
                    report.failure());
        }
        StatusResponse status = report.status();
        try {
            Histories histories =
                    Histories.decode(StatusHistory.of(status).ancestry().asReadOnlyByteBuffer());
            return new Copy(
                    name,
                    Copy.Kind.ENDPOINT,
                    stateOf(status),
                    status.getErrorsList().stream()
                            .filter(error -> !error.equals("etcdserver: no leader"))
                            .map(String::strip)
                            .collect(Collectors.joining("; ")),
                    new Copy.Contents(
                            status.getHeader().getClusterId(),
                            histories,
                            status.getHeader().getRevision(),
                            0,
                            null),
                    member(report));
        } catch (IllegalArgumentException malformed) {
            return Copy.unread(
                    name,
                    Copy.Kind.ENDPOINT,
                    State.NO_STATUS,
                    String.valueOf(malformed.getMessage()));
        }
    }

    private static State stateOf(StatusResponse status) {
        if (status.getErrorsList().stream().anyMatch(EndpointReport::isHistoryAlarm)) {
            return State.HISTORY_ALARM;
        }
        return status.getLeader() == 0 ? State.NO_LEADER : State.HAS_LEADER;
    }

    private static Copy.Member member(EndpointReport report) {
        SortedSet<ServerId> voters = new TreeSet<>();
        SortedSet<ServerId> learners = new TreeSet<>();
        List<Copy.Peer> peers = new ArrayList<>();
        for (var listed : report.members().getMembersList()) {
            ServerId id = new ServerId(listed.getID());
            (listed.getIsLearner() ? learners : voters).add(id);
            peers.add(new Copy.Peer(id, listed.getName(), listed.getPeerURLsList()));
        }
        ServerId self = new ServerId(report.status().getHeader().getMemberId());
        // The peers refuse a member that was wiped.
        boolean hasData =
                report.status().getRaftIndex() > 0 || report.status().getHeader().getRevision() > 1;
        return new Copy.Member(
                self, new Members(voters, new TreeSet<>(), learners), peers, 0, 0, hasData);
    }
}

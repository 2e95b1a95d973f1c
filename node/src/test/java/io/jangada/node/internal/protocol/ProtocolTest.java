package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Observer;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.internal.wire.RepairMessage.EntryResponse;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.HardState;
import io.jangada.raft.Input;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Probes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Sizes;
import io.jangada.raft.Start;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.TreeSet;

/** Steps a follower. Every step is also made on a copy, which must behave alike. */
class ProtocolTest {
    private static final long MILLI = 1_000_000;
    private static final ServerId SELF = new ServerId(1);
    private static final ServerId LEADER = new ServerId(2);
    private static final ServerId OTHER = new ServerId(3);

    private Protocol protocol = follower();
    private Admission admission = Admission.ACCEPTED;

    private static Protocol follower() {
        Entries log = Entries.of(1, 1, Sizes.of(30, 30));
        return Protocol.start(
                Start.of(SELF, Members.of(SELF, LEADER, OTHER), new HardState(1, null), log, 3, 0),
                ProtocolSettings.shipped(
                        Settings.of(100, 1000), (min, max) -> min, Probes.NONE, Observer.NONE));
    }

    private List<ProtocolOutput> step(long millis, ProtocolInput input) {
        Facts facts =
                new Facts(
                        millis * MILLI,
                        admission,
                        false,
                        false,
                        false,
                        Long.MAX_VALUE,
                        Facts.Machine.USABLE,
                        false,
                        0,
                        0);
        Protocol copy = protocol.copy();
        List<ProtocolOutput> outputs = protocol.step(facts, input);
        assertThat(copy.step(facts, input)).isEqualTo(outputs);
        assertThat(copy.encodeRules()).isEqualTo(protocol.encodeRules());
        assertThat(copy.core()).isEqualTo(protocol.core());
        return outputs;
    }

    private void loseLeader(long millis, boolean waived) {
        step(0, new ProtocolInput.Started(List.of()));
        step(
                millis,
                new ProtocolInput.Received(
                        LEADER,
                        new PeerMessage.Heartbeat(new Message.Heartbeat(1, 0, 0, 1), waived)));
        step(millis, new ProtocolInput.ConnectionClosed(LEADER));
    }

    private boolean sends(long millis, ProtocolInput input) {
        return step(millis, input).stream().anyMatch(ProtocolOutput.Send.class::isInstance);
    }

    @Test
    void replacesALeaderWithoutALeaseAfterOneMissedHeartbeat() {
        loseLeader(5000, true);
        assertThat(sends(5174, new ProtocolInput.TimersPolled())).isFalse();
        assertThat(sends(5175, new ProtocolInput.TimersPolled())).isTrue();
    }

    @Test
    void waitsForTheEndOfAPossibleLease() {
        loseLeader(5000, false);
        assertThat(sends(5999, new ProtocolInput.TimersPolled())).isFalse();
        assertThat(sends(6025, new ProtocolInput.TimersPolled())).isTrue();
    }

    @Test
    void encodingHoldsNoClockReading() {
        loseLeader(5000, false);
        Bytes early = protocol.encodeRules();
        protocol = follower();
        loseLeader(9000, false);
        assertThat(protocol.encodeRules()).isEqualTo(early);
    }

    @Test
    void readmittedMemberCampaignsOnlyWithTheCatchUpEntry() {
        ProtocolInput timeout = new ProtocolInput.Core(new Input.ElectionElapsed());
        admission = new Admission(false, new LogPosition(3, 1), Admission.Founding.OPEN);
        assertThat(sends(0, timeout)).isFalse();
        admission = new Admission(false, new LogPosition(2, 1), Admission.Founding.OPEN);
        assertThat(sends(0, timeout)).isTrue();
    }

    @Test
    void givesUpTenTimeoutsAfterEveryPeerReportsDamage() {
        List<ServerId> peers = List.of(LEADER, OTHER);
        ProtocolInput poll = new ProtocolInput.RepairPolled(peers, new TreeSet<>(), false);
        step(0, new ProtocolInput.DamageFound(2, 2, "segment 1"));
        assertThat(step(0, poll))
                .containsExactly(new ProtocolOutput.FindCopies(new EntryRequest(2, 2, 1)));
        PeerMessage damaged =
                new PeerMessage.Repair(1, new EntryResponse(2, 1, Availability.DAMAGED, List.of()));
        peers.forEach(peer -> step(0, new ProtocolInput.Received(peer, damaged)));
        step(0, poll);
        assertThat(step(9999, poll)).noneMatch(ProtocolOutput.GiveUp.class::isInstance);
        assertThat(step(10_000, poll)).anyMatch(ProtocolOutput.GiveUp.class::isInstance);
    }
}

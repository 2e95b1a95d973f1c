package io.jangada.simtools.explore.model;

import io.jangada.node.internal.lineage.BootClaim;
import io.jangada.node.internal.lineage.BootHistory;
import io.jangada.node.internal.lineage.Ruling;
import io.jangada.node.internal.protocol.admission.BootRules;
import io.jangada.node.internal.protocol.admission.BootState;
import io.jangada.node.internal.protocol.admission.CloneDetector;
import io.jangada.node.internal.protocol.admission.Founders;
import io.jangada.node.internal.protocol.admission.FoundingRules;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * Stands in for a founder's {@code BootGuard}: applies the shipped {@link BootRules} and {@link
 * FoundingRules} to its hellos. A hello is an int: the caller, its incarnation and its boot, and
 * whether its log is empty.
 *
 * @param incarnation 1, and one more after each wipe
 * @param acceptedBy the bit set of the peers that have accepted this start
 */
public record ModelHandshake(int self, int incarnation, FoundingRules rules, int acceptedBy) {
    /** The founder that keeps its disk, and that cannot be given up before it has objected. */
    private static final int SURVIVOR = 1;

    /** The founder that may lose its disk. */
    public static final int WIPED = 2;

    /** The founder that may be unreachable, so that two empty disks can form a majority. */
    private static final int LATE = 3;

    private static final Members FOUNDERS =
            Members.of(new ServerId(SURVIVOR), new ServerId(WIPED), new ServerId(LATE));

    /** Starts on a directory; {@code stored} is null if that is new. */
    static ModelHandshake boot(
            int self, int incarnation, @Nullable BootState stored, boolean emptyLog) {
        BootState booted = BootState.afterBoot(stored == null ? null : stored.encode(), 1, 1);
        FoundingRules rules =
                new FoundingRules(Founders.NONE, booted, emptyLog, false)
                        .begin(new ServerId(self), FOUNDERS, FOUNDERS.all(), 0, 0);
        return new ModelHandshake(self, incarnation, rules, 0);
    }

    ModelHandshake restart() {
        return boot(self, incarnation, rules.stored(), rules.emptyLog());
    }

    public int hello() {
        int epoch = (int) rules.stored().history().epoch();
        return (epoch << 8) | (incarnation << 3) | (rules.emptyLog() ? 4 : 0) | self;
    }

    private static BootClaim claimOf(int hello) {
        BootHistory boots = new BootHistory(hello >> 8, Collections.nCopies(hello >> 8, 1L));
        return new BootClaim((hello >> 3) & 31, boots, 0, false, (hello & 4) != 0, false);
    }

    /** The peer in the argument of any move of the handshake. */
    private static ServerId peerOf(int argument) {
        return new ServerId(argument & 3);
    }

    /** The move with which the caller receives this server's answer. */
    public MoveKind answer(int hello) {
        BootRules judge =
                new BootRules(
                        new ServerId(self),
                        rules.stored(),
                        new TreeMap<>(),
                        BootRules.Committed.NONE,
                        false,
                        false,
                        List.of());
        Ruling ruling =
                judge.decide(peerOf(hello), claimOf(hello), 0, true, new CloneDetector(), 0);
        return ruling instanceof Ruling.Accepted ? MoveKind.ACCEPTED : MoveKind.REFUSED;
    }

    ModelHandshake after(MoveKind kind, int argument) {
        ServerId peer = peerOf(argument);
        FoundingRules next =
                switch (kind) {
                    case HELLO ->
                            answer(argument) == MoveKind.ACCEPTED
                                    ? accept(peer, claimOf(argument))
                                    : rules;
                    case ACCEPTED -> rules.onAccepted(peer);
                    case REFUSED -> rules.onKnownWithOtherDirectory(peer, 0);
                    default -> rules.onUnreachable(peer, 0);
                };
        int accepting = kind == MoveKind.ACCEPTED ? 1 << argument : 0;
        return new ModelHandshake(self, incarnation, next, acceptedBy | accepting);
    }

    private FoundingRules accept(ServerId peer, BootClaim claim) {
        FoundingRules next = rules.with(rules.stored().afterAccepting(peer, claim));
        return claim.emptyLog() ? next : next.onCalledWithData(peer, isAcceptedBy(peer.value()));
    }

    /** With its first entry, what the founders have answered ceases to matter. */
    ModelHandshake withLog() {
        return new ModelHandshake(
                self,
                incarnation,
                new FoundingRules(Founders.NONE, rules.stored(), false, false),
                acceptedBy);
    }

    /** The transport exchanges messages with no other peer. */
    boolean isAcceptedBy(long peer) {
        return (acceptedBy & (1L << peer)) != 0;
    }

    public boolean mayGiveUp(int peer) {
        ServerId id = new ServerId(peer);
        return rules.founders().contacts().get(id) == Founders.Contact.AWAITED
                && (peer == LATE || rules.stored().objections().containsKey(id));
    }

    /** Leaves out the order in which the peers were met, which matters only beyond 64 peers. */
    String key() {
        BootState stored = rules.stored();
        return List.of(
                        hello(),
                        acceptedBy,
                        rules.founders(),
                        new TreeMap<>(stored.peers()),
                        stored.objections())
                .toString();
    }
}

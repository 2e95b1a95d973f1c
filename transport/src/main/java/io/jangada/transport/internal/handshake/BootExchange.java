package io.jangada.transport.internal.handshake;

import io.jangada.node.Transport.Receiver;
import io.jangada.node.boot.Boot;
import io.jangada.node.boot.BootClaim;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.BootHistory;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.boot.Readmission;
import io.jangada.node.boot.RefusalAdvice;
import io.jangada.node.boot.Ruling;
import io.jangada.node.internal.advice.Advice;
import io.jangada.node.internal.advice.GuardWording;
import io.jangada.node.internal.advice.Wording;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.ServerId;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.codec.ProtoReader;
import io.jangada.transport.internal.codec.ProtoWriter;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Carries the {@link BootGuard}'s claims in hellos, and its rulings in trailers. Unless both
 * members have a guard, there is no claim and every hello passes. Thread-safe.
 */
public record BootExchange(ServerId self, @Nullable BootGuard guard, String logPrefix) {
    private static final System.Logger LOG = System.getLogger(BootExchange.class.getName());

    private static final String RULING_TRAILER = "jangada-ruling-bin";

    private static final String PARTNERS_HEADER = "jangada-partners-bin";

    /** The wire code of a cause is its position here, from 1. */
    private static final List<Ruling.Cause> CAUSES =
            List.of(
                    Ruling.Cause.OTHER_INCARNATION,
                    Ruling.Cause.ROLLED_BACK,
                    Ruling.Cause.CLONED,
                    Ruling.Cause.REPLACED,
                    Ruling.Cause.ALREADY_REFUSED);

    /** No honest counter gets this far, and adding to one below it cannot overflow. */
    private static final long COUNTER_MAX = 1L << 62;

    /** Returns this member's claim for its hello, or null if it has no guard. */
    HelloHeader.@Nullable Boots ownBoots() {
        if (guard == null) {
            return null;
        }
        BootClaim claim = guard.claim();
        return new HelloHeader.Boots(
                claim.history().epoch(),
                claim.history().ids(),
                claim.readmission(),
                claim.refused(),
                claim.emptyLog(),
                claim.soleVoter());
    }

    /** Returns the caller's claim, or null if there is none to judge. */
    @Nullable BootClaim claimOf(HelloHeader hello) throws Malformed {
        HelloHeader.Boots boots = hello.boots();
        if (guard == null || boots == null) {
            return null;
        }
        if (!isCounter(boots.epoch())
                || !isCounter(boots.readmission())
                || boots.ids().isEmpty()
                || boots.ids().size() > Math.min(BootHistory.BOOTS_MAX, boots.epoch())) {
            throw new Malformed("the hello has an invalid boot history");
        }
        return new BootClaim(
                hello.incarnation(),
                new BootHistory(boots.epoch(), boots.ids()),
                boots.readmission(),
                boots.refused(),
                boots.emptyLog(),
                boots.soleVoter());
    }

    /**
     * Adds {@link BootGuard#partners} as the message {@code Partners} of {@code handshake.proto}.
     */
    void addPartners(Headers headers) {
        List<Long> pairs = new ArrayList<>();
        if (guard != null) {
            guard.partners()
                    .forEach((id, incarnation) -> pairs.addAll(List.of(id.value(), incarnation)));
        }
        if (!pairs.isEmpty()) {
            headers.put(PARTNERS_HEADER, new ProtoWriter().repeatedFixed64(1, pairs).toBytes());
        }
    }

    static Map<ServerId, Long> partnersOf(Headers headers) throws Malformed {
        Bytes bytes = headers.get(PARTNERS_HEADER);
        List<Long> pairs = bytes == null ? List.of() : new ProtoReader(bytes).repeatedFixed64(1);
        Map<ServerId, Long> partners = new TreeMap<>();
        for (int i = 0; i + 1 < pairs.size(); i += 2) {
            if (pairs.get(i) != 0) {
                partners.put(new ServerId(pairs.get(i)), pairs.get(i + 1));
            }
        }
        return partners;
    }

    /** See {@link BootGuard#hasOtherHistory}. */
    boolean hasOtherHistory(ServerId peer, Map<ServerId, Long> partners) {
        return guard != null && guard.hasOtherHistory(peer, partners);
    }

    /**
     * Whether {@code peer}, of whatever release, has accepted this member; true without a guard.
     */
    public boolean isAcceptedBy(ServerId peer) {
        return guard == null || guard.isAcceptedBy(peer);
    }

    private static boolean isCounter(long value) {
        return value >= 0 && value < COUNTER_MAX;
    }

    /** See {@link BootGuard#judge}. */
    Ruling judge(
            ServerId peer, @Nullable BootClaim claim, long knownIncarnation, boolean verified) {
        return guard == null || claim == null
                ? new Ruling.Accepted()
                : guard.judge(peer, claim, knownIncarnation, verified);
    }

    /** See {@link BootGuard#connect}. */
    public BootGuard.@Nullable Connection connect(ServerId peer, @Nullable BootClaim claim) {
        return guard == null || claim == null ? null : guard.connect(peer, claim);
    }

    /** Notes that {@code peer} has accepted this member's hello. */
    public void onAccepted(ServerId peer) {
        if (guard != null) {
            guard.onAcceptedBy(peer);
        }
    }

    /**
     * Takes a peer's ruling on this member's hello, and logs a change of this member's standing.
     */
    void onRuling(ServerId by, Ruling ruling, Receiver receiver) {
        if (guard == null) {
            return;
        }
        boolean changed = guard.onRuling(ruling);
        Wording wording = GuardWording.of(guard);
        if (ruling instanceof Ruling.Refused refused) {
            if (guard.mustStop(refused)) {
                receiver.incarnationRefused(by);
            } else if (changed) {
                LOG.log(
                        Level.ERROR,
                        logPrefix
                                + ("member %s refuses this member's data directory: %s. This member"
                                                + " neither votes nor serves clients; %s")
                                        .formatted(
                                                wording.id(by),
                                                RefusalAdvice.evidence(refused.cause()),
                                                new Advice(wording).readmit(wording.id(self))));
            }
        } else if (changed) {
            LOG.log(
                    Level.INFO,
                    logPrefix
                            + "this member was re-admitted, and votes again once its log has"
                            + " reached index "
                            + guard.catchUpPosition().index());
        }
    }

    /** The description of the gRPC status for a ruling; {@link HandshakeErrors} parses it. */
    static String describe(ServerId peer, Ruling ruling, long knownIncarnation, long incarnation) {
        return switch (ruling) {
            case Ruling.Accepted ignored -> "this member is accepted";
            case Ruling.Deferred(String reason) -> reason;
            case Ruling.Readmitted ignored -> "this member is re-admitted, and has to reconnect";
            case Ruling.Refused(var cause, var readmission, var byLeader) ->
                    cause == Ruling.Cause.OTHER_INCARNATION
                            ? HandshakeErrors.otherIncarnation(peer, knownIncarnation, incarnation)
                            : "the data directory of member %s is refused: %s"
                                    .formatted(peer, RefusalAdvice.evidence(cause));
        };
    }

    /**
     * Returns the trailers for a refusal, with the ruling if the caller has to act on it. The
     * ruling is the message {@code BootRuling} of {@code handshake.proto}.
     */
    public static Headers trailers(@Nullable Ruling ruling) {
        ProtoWriter wire = new ProtoWriter();
        ProtoWriter fields = new ProtoWriter();
        Headers trailers = new Headers();
        if (ruling instanceof Ruling.Refused(var cause, long readmission, boolean byLeader)) {
            int code = CAUSES.indexOf(cause) + 1;
            fields.uint32(1, code).uint64(2, readmission).bool(3, byLeader);
            wire.message(1, fields.toBytes());
        } else if (ruling instanceof Ruling.Readmitted(var readmission, var catchUp)) {
            fields.uint64(1, readmission.number())
                    .fixed64(2, readmission.incarnation())
                    .uint64(3, readmission.boot().epoch())
                    .fixed64(4, readmission.boot().id())
                    .bool(5, readmission.otherIncarnation())
                    .uint64(6, catchUp.index())
                    .uint64(7, catchUp.term());
            wire.message(2, fields.toBytes());
        } else {
            return trailers;
        }
        trailers.put(RULING_TRAILER, wire.toBytes());
        return trailers;
    }

    /** Returns the ruling in {@code trailers}, or null if there is no valid one. */
    public static @Nullable Ruling rulingOf(Headers trailers) {
        Bytes bytes = trailers.get(RULING_TRAILER);
        if (bytes == null) {
            return null;
        }
        try {
            ProtoReader wire = new ProtoReader(bytes);
            ProtoReader refused = wire.message(1);
            ProtoReader readmitted = wire.message(2);
            if (refused != null) {
                return readmitted == null ? decodeRefused(refused) : null;
            }
            return readmitted == null ? null : decodeReadmitted(readmitted);
        } catch (Malformed ignored) {
            return null;
        }
    }

    private static @Nullable Ruling decodeRefused(ProtoReader in) throws Malformed {
        int cause = in.uint32(1);
        return cause >= 1 && cause <= CAUSES.size()
                ? new Ruling.Refused(CAUSES.get(cause - 1), in.uint64(2), in.bool(3))
                : null;
    }

    private static @Nullable Ruling decodeReadmitted(ProtoReader in) throws Malformed {
        long number = in.uint64(1);
        long catchUpIndex = in.uint64(6);
        long catchUpTerm = in.uint64(7);
        if (!isCounter(number) || !isCounter(catchUpIndex) || !isCounter(catchUpTerm)) {
            return null;
        }
        return new Ruling.Readmitted(
                new Readmission(
                        number, in.fixed64(2), new Boot(in.uint64(3), in.fixed64(4)), in.bool(5)),
                new LogPosition(catchUpIndex, catchUpTerm));
    }
}

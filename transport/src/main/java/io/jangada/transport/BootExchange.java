package io.jangada.transport;

import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.Metadata;
import io.jangada.node.Transport.Receiver;
import io.jangada.node.boot.Boot;
import io.jangada.node.boot.BootClaim;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.BootHistory;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.boot.Readmission;
import io.jangada.node.boot.RefusalAdvice;
import io.jangada.node.boot.Ruling;
import io.jangada.raft.Malformed;
import io.jangada.raft.ServerId;
import io.jangada.transport.internal.wire.BootRuling;
import io.jangada.transport.internal.wire.Boots;
import io.jangada.transport.internal.wire.Hello;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.List;

/**
 * Carries the {@link BootGuard}'s claims in hellos, and its rulings in trailers. Unless both
 * members have a guard, there is no claim and every hello passes. Thread-safe.
 */
final class BootExchange {
    private static final System.Logger LOG = System.getLogger(BootExchange.class.getName());

    private static final Metadata.Key<byte[]> RULING_TRAILER =
            Metadata.Key.of("jangada-ruling-bin", Metadata.BINARY_BYTE_MARSHALLER);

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

    private final ServerId self;
    private final @Nullable BootGuard guard;

    BootExchange(ServerId self, @Nullable BootGuard guard) {
        this.self = self;
        this.guard = guard;
    }

    /** Returns a hello that has only this member's claim so far. */
    Hello.Builder newHello() {
        if (guard == null) {
            return Hello.newBuilder();
        }
        BootClaim claim = guard.claim();
        return Hello.newBuilder()
                .setBoots(
                        Boots.newBuilder()
                                .setEpoch(claim.history().epoch())
                                .addAllIds(claim.history().ids())
                                .setReadmission(claim.readmission())
                                .setRefused(claim.refused())
                                .setEmptyLog(claim.emptyLog())
                                .setSoleVoter(claim.soleVoter()));
    }

    /** Returns the caller's claim, or null if there is none to judge. */
    @Nullable BootClaim claimOf(Hello hello) throws Malformed {
        if (guard == null || !hello.hasBoots()) {
            return null;
        }
        Boots boots = hello.getBoots();
        if (!isCounter(boots.getEpoch())
                || !isCounter(boots.getReadmission())
                || boots.getIdsCount() == 0
                || boots.getIdsCount() > Math.min(BootHistory.BOOTS_MAX, boots.getEpoch())) {
            throw new Malformed("the hello has an invalid boot history");
        }
        return new BootClaim(
                hello.getIncarnation(),
                new BootHistory(boots.getEpoch(), boots.getIdsList()),
                boots.getReadmission(),
                boots.getRefused(),
                boots.getEmptyLog(),
                boots.getSoleVoter());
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
    BootGuard.@Nullable Connection connect(ServerId peer, @Nullable BootClaim claim) {
        return guard == null || claim == null ? null : guard.connect(peer, claim);
    }

    /** Notes that {@code peer} has accepted this member's hello. */
    void onAccepted(ServerId peer) {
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
        if (ruling instanceof Ruling.Refused refused) {
            if (guard.mustStop(refused)) {
                receiver.incarnationRefused(by);
            } else if (changed) {
                LOG.log(
                        Level.ERROR,
                        ("member %s refuses this member's data directory: %s. This member neither"
                                        + " votes nor serves clients; %s")
                                .formatted(
                                        by,
                                        RefusalAdvice.evidence(refused.cause()),
                                        RefusalAdvice.readmit(self.toString())));
            }
        } else if (changed) {
            LOG.log(
                    Level.INFO,
                    "this member was re-admitted, and votes again once its log has reached index "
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

    /** Returns the trailers for a refusal, with the ruling if the caller has to act on it. */
    static Metadata trailers(@Nullable Ruling ruling) {
        BootRuling.Builder wire = BootRuling.newBuilder();
        Metadata trailers = new Metadata();
        if (ruling instanceof Ruling.Refused(var cause, long readmission, boolean byLeader)) {
            wire.getRefusedBuilder()
                    .setCause(CAUSES.indexOf(cause) + 1)
                    .setReadmission(readmission)
                    .setByLeader(byLeader);
        } else if (ruling instanceof Ruling.Readmitted(var readmission, var catchUp)) {
            wire.getReadmittedBuilder()
                    .setNumber(readmission.number())
                    .setIncarnation(readmission.incarnation())
                    .setBootEpoch(readmission.boot().epoch())
                    .setBootId(readmission.boot().id())
                    .setOtherIncarnation(readmission.otherIncarnation())
                    .setCatchUpIndex(catchUp.index())
                    .setCatchUpTerm(catchUp.term());
        } else {
            return trailers;
        }
        trailers.put(RULING_TRAILER, wire.build().toByteArray());
        return trailers;
    }

    /** Returns the ruling in {@code trailers}, or null if there is no valid one. */
    static @Nullable Ruling rulingOf(Metadata trailers) {
        byte[] bytes = trailers.get(RULING_TRAILER);
        try {
            return bytes == null ? null : rulingOf(BootRuling.parseFrom(bytes));
        } catch (InvalidProtocolBufferException ignored) {
            return null;
        }
    }

    private static @Nullable Ruling rulingOf(BootRuling wire) {
        BootRuling.Refused refused = wire.getRefused();
        if (refused.getCause() >= 1 && refused.getCause() <= CAUSES.size()) {
            return new Ruling.Refused(
                    CAUSES.get(refused.getCause() - 1),
                    refused.getReadmission(),
                    refused.getByLeader());
        }
        BootRuling.Readmitted one = wire.getReadmitted();
        if (!wire.hasReadmitted()
                || !isCounter(one.getNumber())
                || !isCounter(one.getCatchUpIndex())
                || !isCounter(one.getCatchUpTerm())) {
            return null;
        }
        return new Ruling.Readmitted(
                new Readmission(
                        one.getNumber(),
                        one.getIncarnation(),
                        new Boot(one.getBootEpoch(), one.getBootId()),
                        one.getOtherIncarnation()),
                new LogPosition(one.getCatchUpIndex(), one.getCatchUpTerm()));
    }
}

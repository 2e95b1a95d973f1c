package io.jangada.standby.state;

import io.jangada.database.MalformedCommand;
import io.jangada.database.internal.codec.AuthCodec;
import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.Key;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;
import io.jangada.standby.state.StandbyCommand.Claim;
import io.jangada.standby.state.StandbyCommand.CompactTo;
import io.jangada.standby.state.StandbyCommand.InstallCopy;
import io.jangada.standby.state.StandbyCommand.LeaseTtl;
import io.jangada.standby.state.StandbyCommand.Promote;
import io.jangada.standby.state.StandbyCommand.SetAuth;
import io.jangada.standby.state.StandbyCommand.SetLeases;
import io.jangada.standby.state.StandbyCommand.SetMark;
import io.jangada.standby.state.StandbyCommand.Stage;
import io.jangada.standby.state.StandbyCommand.Stop;
import io.jangada.standby.state.StandbyCommand.WriteRevisions;
import io.jangada.standby.state.StandbyState.Phase;
import io.jangada.standby.state.StandbyState.Promotion;
import io.jangada.standby.state.StandbyState.Transfer;

import java.util.List;

/**
 * Encodes the commands and the state of a standby; {@code standby/DESIGN.md} gives the formats. The
 * decoders throw {@link MalformedCommand}.
 */
public final class StandbyCodec {
    /** The first byte of an entry, which no other kind of the server's entries has. */
    private static final int TAG = 0xA9;

    private static final int STATE_FORMAT = 1;
    private static final List<Phase> PHASES = List.of(Phase.values());

    private static final int CLAIM = 1;
    private static final int STAGE = 2;
    private static final int INSTALL_COPY = 3;
    private static final int WRITE_REVISIONS = 4;
    private static final int SET_LEASES = 5;
    private static final int SET_AUTH = 6;
    private static final int COMPACT_TO = 7;
    private static final int SET_MARK = 8;
    private static final int STOP = 9;
    private static final int PROMOTE = 10;

    record Entry(long token, StandbyCommand command) {}

    private StandbyCodec() {}

    public static boolean matches(Bytes entry) {
        return !entry.isEmpty() && entry.at(0) == (byte) TAG;
    }

    public static Bytes encode(long token, StandbyCommand command) {
        FieldEncoder to = new FieldEncoder();
        to.oneByte(TAG);
        to.signed(token);
        switch (command) {
            case Claim(String source) -> {
                to.oneByte(CLAIM);
                write(source, to);
            }
            case Stage(boolean isCopy, Bytes piece) -> {
                to.oneByte(STAGE);
                write(isCopy, to);
                to.append(piece);
            }
            case InstallCopy(SourceMark mark, AuthStamp auth) -> {
                to.oneByte(INSTALL_COPY);
                write(mark, to);
                write(auth, to);
            }
            case WriteRevisions(List<LeaseTtl> leases, Bytes tail) -> {
                to.oneByte(WRITE_REVISIONS);
                write(leases, to);
                to.append(tail);
            }
            case SetLeases(List<LeaseTtl> leases) -> {
                to.oneByte(SET_LEASES);
                write(leases, to);
            }
            case SetAuth(AuthStamp stamp, AuthStore.State state) -> {
                to.oneByte(SET_AUTH);
                write(stamp, to);
                if (!state.equals(AuthStore.State.INITIAL)) {
                    AuthCodec.writeState(state, to);
                }
            }
            case CompactTo(long revision) -> {
                to.oneByte(COMPACT_TO);
                to.signed(revision);
            }
            case SetMark(SourceMark mark) -> {
                to.oneByte(SET_MARK);
                write(mark, to);
            }
            case Stop(String reason) -> {
                to.oneByte(STOP);
                write(reason, to);
            }
            case Promote(Promotion promotion, SourceMark mark) -> {
                to.oneByte(PROMOTE);
                write(promotion, to);
                write(mark, to);
            }
        }
        return to.bytes();
    }

    static Entry decode(Bytes entry) {
        FieldDecoder from = new FieldDecoder(entry.slice(1, entry.size()), MalformedCommand::new);
        long token = from.signed();
        int type = from.oneByte();
        StandbyCommand command =
                switch (type) {
                    case CLAIM -> new Claim(text(from));
                    case STAGE -> new Stage(from.flag(), from.rest());
                    case INSTALL_COPY -> new InstallCopy(mark(from), stamp(from));
                    case WRITE_REVISIONS -> new WriteRevisions(leases(from), from.rest());
                    case SET_LEASES -> new SetLeases(leases(from));
                    case SET_AUTH -> new SetAuth(stamp(from), auth(from));
                    case COMPACT_TO -> new CompactTo(from.signed());
                    case SET_MARK -> new SetMark(mark(from));
                    case STOP -> new Stop(text(from));
                    case PROMOTE -> new Promote(promotion(from), mark(from));
                    default -> throw from.malformed("unknown standby command type " + type);
                };
        from.requireEnd();
        return new Entry(token, command);
    }

    static Bytes encode(StandbyState state) {
        FieldEncoder to = new FieldEncoder();
        to.oneByte(STATE_FORMAT);
        to.oneByte(PHASES.indexOf(state.phase()));
        to.signed(state.token());
        write(state.source(), to);
        write(state.hasCopy(), to);
        write(state.mark(), to);
        write(state.auth(), to);
        to.signed(state.transfer().id());
        to.unsigned(state.transfer().pieces());
        write(state.transfer().isCopy(), to);
        write(state.stopReason(), to);
        write(state.promotion(), to);
        return to.bytes();
    }

    static StandbyState decodeState(Bytes record) {
        FieldDecoder from = new FieldDecoder(record, MalformedCommand::new);
        int format = from.oneByte();
        if (format != STATE_FORMAT) {
            throw from.malformed("unknown format " + format + " of the standby's state");
        }
        StandbyState state =
                new StandbyState(
                        from.oneOf(PHASES, "phase"),
                        from.signed(),
                        text(from),
                        from.flag(),
                        mark(from),
                        stamp(from),
                        new Transfer(from.signed(), (int) from.unsigned(), from.flag()),
                        text(from),
                        promotion(from));
        from.requireEnd();
        return state;
    }

    private static void write(boolean flag, FieldEncoder to) {
        to.oneByte(flag ? 1 : 0);
    }

    private static void write(String text, FieldEncoder to) {
        to.key(Key.of(text));
    }

    private static String text(FieldDecoder from) {
        return from.key().toString();
    }

    private static void write(SourceMark mark, FieldEncoder to) {
        to.signed(mark.clusterId());
        to.signed(mark.revision());
        to.signed(mark.term());
        to.signed(mark.logSurplus());
        to.signed(mark.syncedMillis());
    }

    private static SourceMark mark(FieldDecoder from) {
        return new SourceMark(
                from.signed(), from.signed(), from.signed(), from.signed(), from.signed());
    }

    private static void write(AuthStamp stamp, FieldEncoder to) {
        write(stamp.version(), to);
        to.signed(stamp.readMillis());
    }

    private static AuthStamp stamp(FieldDecoder from) {
        return new AuthStamp(text(from), from.signed());
    }

    private static void write(Promotion promotion, FieldEncoder to) {
        to.signed(promotion.lastRevision());
        to.signed(promotion.bumpedRevision());
    }

    private static Promotion promotion(FieldDecoder from) {
        return new Promotion(from.signed(), from.signed());
    }

    private static void write(List<LeaseTtl> leases, FieldEncoder to) {
        to.unsigned(leases.size());
        for (LeaseTtl lease : leases) {
            to.signed(lease.id());
            to.signed(lease.ttl());
        }
    }

    private static List<LeaseTtl> leases(FieldDecoder from) {
        return from.list(() -> new LeaseTtl(from.signed(), from.signed()));
    }

    private static AuthStore.State auth(FieldDecoder from) {
        return from.remaining() == 0 ? AuthStore.State.INITIAL : AuthCodec.readState(from);
    }
}

package io.jangada.standby.state;

import io.jangada.database.internal.codec.AuthCodec;
import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.kv.Fork;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;
import io.jangada.standby.state.Promotion.OldSource;
import io.jangada.standby.state.StandbyCommand.AdoptHistory;
import io.jangada.standby.state.StandbyCommand.BeginAttempt;
import io.jangada.standby.state.StandbyCommand.Claim;
import io.jangada.standby.state.StandbyCommand.CompactTo;
import io.jangada.standby.state.StandbyCommand.Follow;
import io.jangada.standby.state.StandbyCommand.GiveUpAttempt;
import io.jangada.standby.state.StandbyCommand.InstallCopy;
import io.jangada.standby.state.StandbyCommand.LeaseTtl;
import io.jangada.standby.state.StandbyCommand.LiftFence;
import io.jangada.standby.state.StandbyCommand.Promote;
import io.jangada.standby.state.StandbyCommand.RaiseFence;
import io.jangada.standby.state.StandbyCommand.ReportOldSource;
import io.jangada.standby.state.StandbyCommand.SetAuth;
import io.jangada.standby.state.StandbyCommand.SetLeases;
import io.jangada.standby.state.StandbyCommand.SetMark;
import io.jangada.standby.state.StandbyCommand.SetMembers;
import io.jangada.standby.state.StandbyCommand.Stage;
import io.jangada.standby.state.StandbyCommand.Stop;
import io.jangada.standby.state.StandbyCommand.TakeOver;
import io.jangada.standby.state.StandbyCommand.WriteRevisions;
import io.jangada.standby.state.StandbyState.Phase;
import io.jangada.standby.state.StandbyState.Transfer;

import java.util.List;

/**
 * Encodes the commands and the state of a standby; {@code standby/DESIGN.md} gives the formats. The
 * decoders throw {@link MalformedCommand}.
 */
public final class StandbyCodec {
    /** The first byte of an entry, which no other kind of the server's entries has. */
    private static final int TAG = 0xA9;

    private static final int STATE_OF_VERSION_3 = 1;

    private static final int STATE_OF_VERSION_4 = 2;
    private static final List<OldSource> OLD_SOURCES = List.of(OldSource.values());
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
    private static final int ADOPT_HISTORY = 11;
    private static final int SET_MEMBERS = 12;
    private static final int TAKE_OVER = 13;
    private static final int BEGIN_ATTEMPT = 14;
    private static final int GIVE_UP_ATTEMPT = 15;
    private static final int REPORT_OLD_SOURCE = 16;
    private static final int RAISE_FENCE = 17;
    private static final int LIFT_FENCE = 18;
    private static final int FOLLOW = 19;
    private static final int TAKE_OVER_SHORT = 20;

    public record Entry(long token, StandbyCommand command) {}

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
            case AdoptHistory(History history) -> {
                to.oneByte(ADOPT_HISTORY);
                to.append(Bytes.owned(new Histories(List.of(history)).encode()));
            }
            case SetMembers(List<String> clientUrls) -> {
                to.oneByte(SET_MEMBERS);
                writeTexts(clientUrls, to);
            }
            case TakeOver(long lastRevision, boolean isForced, Fork fork, SourceMark mark) -> {
                to.oneByte(fork.jump() == Fork.Jump.SHORT ? TAKE_OVER_SHORT : TAKE_OVER);
                to.signed(lastRevision);
                write(isForced, to);
                to.signed(fork.id());
                to.signed(fork.token());
                to.signed(fork.timeMillis());
                write(mark, to);
            }
            case BeginAttempt(long previousId, Attempt attempt) -> {
                to.oneByte(BEGIN_ATTEMPT);
                to.signed(previousId);
                write(attempt, to);
            }
            case GiveUpAttempt(long fenceId) -> {
                to.oneByte(GIVE_UP_ATTEMPT);
                to.signed(fenceId);
            }
            case ReportOldSource(long firstRevision, long sourceRevision, OldSource news) -> {
                to.oneByte(REPORT_OLD_SOURCE);
                to.signed(firstRevision);
                to.signed(sourceRevision);
                to.oneByte(OLD_SOURCES.indexOf(news));
            }
            case RaiseFence(Fence fence) -> {
                to.oneByte(RAISE_FENCE);
                write(fence, to);
            }
            case LiftFence(long fenceId) -> {
                to.oneByte(LIFT_FENCE);
                to.signed(fenceId);
            }
            case Follow follow -> {
                to.oneByte(FOLLOW);
                to.signed(follow.revision());
                to.signed(follow.fenceId());
                write(follow.route(), to);
                write(follow.mark(), to);
                write(follow.keepsStore(), to);
            }
        }
        return to.bytes();
    }

    public static Entry decode(Bytes entry) {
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
                    case ADOPT_HISTORY -> new AdoptHistory(history(from));
                    case SET_MEMBERS -> new SetMembers(texts(from));
                    case TAKE_OVER -> takeOver(Fork.Jump.MICROSECONDS, from);
                    case TAKE_OVER_SHORT -> takeOver(Fork.Jump.SHORT, from);
                    case BEGIN_ATTEMPT -> new BeginAttempt(from.signed(), attempt(from));
                    case GIVE_UP_ATTEMPT -> new GiveUpAttempt(from.signed());
                    case REPORT_OLD_SOURCE ->
                            new ReportOldSource(from.signed(), from.signed(), oldSource(from));
                    case RAISE_FENCE -> new RaiseFence(fence(from));
                    case LIFT_FENCE -> new LiftFence(from.signed());
                    case FOLLOW ->
                            new Follow(
                                    from.signed(),
                                    from.signed(),
                                    route(from),
                                    mark(from),
                                    from.flag());
                    default -> throw from.malformed("unknown standby command type " + type);
                };
        from.requireEnd();
        return new Entry(token, command);
    }

    static Bytes encode(StandbyState state) {
        FieldEncoder to = new FieldEncoder();
        boolean needsVersion4 = state.needsVersion4();
        to.oneByte(needsVersion4 ? STATE_OF_VERSION_4 : STATE_OF_VERSION_3);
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
        if (needsVersion4) {
            write(state.promotion().isForced(), to);
            to.signed(state.promotion().timeMillis());
            to.oneByte(OLD_SOURCES.indexOf(state.promotion().oldSource()));
            write(state.route(), to);
            write(state.attempt(), to);
            write(state.fence(), to);
        }
        return to.bytes();
    }

    static StandbyState decodeState(Bytes record) {
        FieldDecoder from = new FieldDecoder(record, MalformedCommand::new);
        int format = from.oneByte();
        boolean isVersion4 = format == STATE_OF_VERSION_4;
        if (!isVersion4 && format != STATE_OF_VERSION_3) {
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
                        isVersion4
                                ? new Promotion(
                                        from.signed(),
                                        from.signed(),
                                        from.flag(),
                                        from.signed(),
                                        oldSource(from))
                                : promotion(from),
                        isVersion4 ? route(from) : Route.NONE,
                        isVersion4 ? attempt(from) : Attempt.NONE,
                        isVersion4 ? fence(from) : Fence.NONE);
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
        to.signed(promotion.firstRevision());
    }

    private static Promotion promotion(FieldDecoder from) {
        return Promotion.ofVersion3(from.signed(), from.signed());
    }

    private static OldSource oldSource(FieldDecoder from) {
        return from.oneOf(OLD_SOURCES, "state of the old source");
    }

    private static TakeOver takeOver(Fork.Jump jump, FieldDecoder from) {
        return new TakeOver(
                from.signed(),
                from.flag(),
                new Fork(
                        from.signed(),
                        from.signed(),
                        History.Cause.PROMOTED,
                        from.signed(),
                        jump,
                        0),
                mark(from));
    }

    private static History history(FieldDecoder from) {
        return Histories.decode(from.rest().buffer()).all().getFirst();
    }

    private static void writeTexts(List<String> texts, FieldEncoder to) {
        to.unsigned(texts.size());
        texts.forEach(text -> write(text, to));
    }

    private static List<String> texts(FieldDecoder from) {
        return from.list(() -> text(from));
    }

    private static void write(Route route, FieldEncoder to) {
        write(route.assigned(), to);
        to.signed(route.historyId());
        writeTexts(route.members(), to);
    }

    private static Route route(FieldDecoder from) {
        return new Route(text(from), from.signed(), texts(from));
    }

    private static void write(Attempt attempt, FieldEncoder to) {
        to.signed(attempt.fenceId());
        write(attempt.isActive(), to);
        write(attempt.isSwitchover(), to);
    }

    private static Attempt attempt(FieldDecoder from) {
        return new Attempt(from.signed(), from.flag(), from.flag());
    }

    private static void write(Fence fence, FieldEncoder to) {
        to.signed(fence.id());
        write(fence.successor(), to);
    }

    private static Fence fence(FieldDecoder from) {
        return new Fence(from.signed(), text(from));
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

package io.jangada.standby.state;

import static io.jangada.standby.state.RecordCodec.read;
import static io.jangada.standby.state.RecordCodec.write;

import com.google.common.collect.BiMap;
import com.google.common.collect.ImmutableBiMap;

import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.kv.Fork;
import io.jangada.kv.History;
import io.jangada.raft.Bytes;
import io.jangada.standby.state.StandbyCommand.TakeOver;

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

    /** The code of a command is its position, from 1. */
    private static final List<Class<? extends StandbyCommand>> COMMANDS =
            List.of(
                    StandbyCommand.Claim.class,
                    StandbyCommand.Stage.class,
                    StandbyCommand.InstallCopy.class,
                    StandbyCommand.WriteRevisions.class,
                    StandbyCommand.SetLeases.class,
                    StandbyCommand.SetAuth.class,
                    StandbyCommand.CompactTo.class,
                    StandbyCommand.SetMark.class,
                    StandbyCommand.Stop.class,
                    StandbyCommand.Promote.class,
                    StandbyCommand.AdoptHistory.class,
                    StandbyCommand.SetMembers.class,
                    StandbyCommand.TakeOver.class,
                    StandbyCommand.BeginAttempt.class,
                    StandbyCommand.GiveUpAttempt.class,
                    StandbyCommand.ReportOldSource.class,
                    StandbyCommand.RaiseFence.class,
                    StandbyCommand.LiftFence.class,
                    StandbyCommand.Follow.class,
                    StandbyCommand.TakeOver.class,
                    StandbyCommand.TakeOver.class);

    /** {@link TakeOver} has a code for each kind of jump. */
    private static final BiMap<Fork.Jump, Integer> TAKE_OVERS =
            ImmutableBiMap.of(Fork.Jump.MICROSECONDS, 13, Fork.Jump.SHORT, 20, Fork.Jump.GAP, 21);

    public record Entry(long token, StandbyCommand command) {}

    private StandbyCodec() {}

    public static boolean matches(Bytes entry) {
        return !entry.isEmpty() && entry.at(0) == (byte) TAG;
    }

    public static Bytes encode(long token, StandbyCommand command) {
        FieldEncoder to = new FieldEncoder();
        to.oneByte(TAG);
        to.signed(token);
        int code = COMMANDS.indexOf(command.getClass()) + 1;
        if (command instanceof TakeOver(long last, boolean isForced, Fork fork, SourceMark mark)) {
            to.oneByte(TAKE_OVERS.getOrDefault(fork.jump(), code));
            write(to, last, isForced, fork.id(), fork.token(), fork.timeMillis(), mark);
        } else {
            to.oneByte(code);
            write(to, command);
        }
        return to.bytes();
    }

    public static Entry decode(Bytes entry) {
        FieldDecoder from = new FieldDecoder(entry.slice(1, entry.size()), MalformedCommand::new);
        long token = from.signed();
        int code = from.oneByte();
        if (code < 1 || code > COMMANDS.size()) {
            throw from.malformed("unknown standby command type " + code);
        }
        Class<? extends StandbyCommand> type = COMMANDS.get(code - 1);
        StandbyCommand command =
                type == TakeOver.class ? readTakeOver(from, code) : read(from, type);
        from.requireEnd();
        return new Entry(token, command);
    }

    private static TakeOver readTakeOver(FieldDecoder from, int code) {
        Fork.Jump jump = TAKE_OVERS.inverse().getOrDefault(code, Fork.Jump.MICROSECONDS);
        History.Cause cause = History.Cause.PROMOTED;
        return new TakeOver(
                from.signed(),
                from.flag(),
                new Fork(from.signed(), from.signed(), cause, from.signed(), jump, 0),
                read(from, SourceMark.class));
    }

    static Bytes encode(StandbyState state) {
        FieldEncoder to = new FieldEncoder();
        if (state.needsVersion4()) {
            write(to, STATE_OF_VERSION_4, state);
        } else {
            write(to, STATE_OF_VERSION_3, state.phase(), state.token(), state.source());
            write(to, state.hasCopy(), state.mark(), state.auth(), state.transfer());
            Promotion promotion = state.promotion();
            write(to, state.stopReason(), promotion.lastRevision(), promotion.firstRevision());
        }
        return to.bytes();
    }

    static StandbyState decodeState(Bytes record) {
        FieldDecoder from = new FieldDecoder(record, MalformedCommand::new);
        int format = from.oneByte();
        if (format != STATE_OF_VERSION_3 && format != STATE_OF_VERSION_4) {
            throw from.malformed("unknown format " + format + " of the standby's state");
        }
        StandbyState state =
                format == STATE_OF_VERSION_4 ? read(from, StandbyState.class) : readVersion3(from);
        from.requireEnd();
        return state;
    }

    private static StandbyState readVersion3(FieldDecoder from) {
        return new StandbyState(
                read(from, StandbyState.Phase.class),
                from.signed(),
                read(from, String.class),
                from.flag(),
                read(from, SourceMark.class),
                read(from, AuthStamp.class),
                read(from, StandbyState.Transfer.class),
                read(from, String.class),
                Promotion.ofVersion3(from.signed(), from.signed()),
                Route.NONE,
                Attempt.NONE,
                Fence.NONE);
    }
}

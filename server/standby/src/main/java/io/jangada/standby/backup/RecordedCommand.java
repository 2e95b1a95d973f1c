package io.jangada.standby.backup;

import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.raft.Bytes;

import java.util.List;

/**
 * A command of a standby, with what it has read besides the store. A full backup holds only the
 * store, so each command must be complete by itself.
 *
 * @param state the standby's encoded state before the command
 * @param pieces the staged events, if the command has ended their transfer
 */
record RecordedCommand(
        Bytes state, boolean isActive, long transferId, List<Bytes> pieces, Bytes command) {
    private static final int TAG = 0xAA;

    static boolean matches(Bytes recorded) {
        return !recorded.isEmpty() && recorded.at(0) == (byte) TAG;
    }

    Bytes encode() {
        FieldEncoder to = new FieldEncoder();
        to.oneByte(TAG);
        write(state, to);
        to.oneByte(isActive ? 1 : 0);
        to.signed(transferId);
        to.unsigned(pieces.size());
        pieces.forEach(piece -> write(piece, to));
        to.append(command);
        return to.bytes();
    }

    static RecordedCommand decode(Bytes recorded) {
        FieldDecoder from =
                new FieldDecoder(recorded.slice(1, recorded.size()), MalformedCommand::new);
        return new RecordedCommand(
                read(from), from.flag(), from.signed(), from.list(() -> read(from)), from.rest());
    }

    private static void write(Bytes bytes, FieldEncoder to) {
        to.unsigned(bytes.size());
        to.append(bytes);
    }

    private static Bytes read(FieldDecoder from) {
        return Bytes.owned(from.value().array());
    }
}

package io.jangada.standby.backup;

import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.raft.Bytes;
import io.jangada.standby.state.RecordCodec;

import java.util.List;

/**
 * A command of a standby, with what it has read besides the store. A full backup holds only the
 * store, so each command must be complete by itself.
 *
 * @param state the standby's encoded state before the command
 * @param pieces the staged events, if the command has ended their transfer
 */
public record RecordedCommand(
        Bytes state, boolean isActive, long transferId, List<Bytes> pieces, Bytes command) {
    private static final int TAG = 0xAA;

    static boolean matches(Bytes recorded) {
        return !recorded.isEmpty() && recorded.at(0) == (byte) TAG;
    }

    Bytes encode() {
        FieldEncoder to = new FieldEncoder();
        to.oneByte(TAG);
        RecordCodec.write(to, this);
        return to.bytes();
    }

    static RecordedCommand decode(Bytes recorded) {
        Bytes fields = recorded.slice(1, recorded.size());
        return RecordCodec.read(
                new FieldDecoder(fields, MalformedCommand::new), RecordedCommand.class);
    }
}

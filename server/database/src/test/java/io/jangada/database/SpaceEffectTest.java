package io.jangada.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Disarm;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.node.SpaceEffect;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Which log entries a member with a full disk takes. */
final class SpaceEffectTest {
    private static final DeleteRange DELETE = DeleteRange.of(KeyRange.from(Key.of("k")));

    @Test
    void onlyCompactionFreesSpace() {
        assertThat(effectOf(new Compact(7))).isEqualTo(SpaceEffect.FREES);
        for (Command command :
                List.of(DELETE, new LeaseRevoke(1, 0), new Disarm(), otherwise(DELETE))) {
            assertThat(effectOf(command)).as("%s", command).isEqualTo(SpaceEffect.NEUTRAL);
        }
    }

    @Test
    void putGrowsAtAnyDepth() {
        Put put = Put.of(Key.of("k"), Value.of("v"));
        assertThat(effectOf(put)).isEqualTo(SpaceEffect.GROWS);
        assertThat(effectOf(otherwise(otherwise(put)))).isEqualTo(SpaceEffect.GROWS);
    }

    @Test
    void otherEntriesGrowWhateverTheirBytes() {
        assertThat(Commands.spaceEffect(Bytes.EMPTY)).isEqualTo(SpaceEffect.GROWS);
        for (int tag = 0; tag < 256; tag++) {
            Bytes entry = Bytes.owned(new byte[] {(byte) tag, Commands.COMPACT});
            assertThat(Commands.spaceEffect(entry)).isEqualTo(SpaceEffect.GROWS);
        }
    }

    private static Txn otherwise(Operation operation) {
        return new Txn(List.of(), List.of(), List.of(operation));
    }

    private static SpaceEffect effectOf(Command command) {
        return Commands.spaceEffect(Commands.encode(command, Long.MAX_VALUE));
    }
}

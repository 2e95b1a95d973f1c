package io.jangada.standby.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.kv.Fork;
import io.jangada.kv.History;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;
import io.jangada.standby.state.Promotion.OldSource;
import io.jangada.standby.state.StandbyCommand.LeaseTtl;
import io.jangada.standby.state.StandbyState.Transfer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/** Pins the bytes that logs and engines hold, which follow from the declarations of records. */
class StandbyCodecTest {
    private static final SourceMark MARK = new SourceMark(1, 2, 3, -4, 5);
    private static final AuthStamp STAMP = new AuthStamp("v", 6);
    private static final Route ROUTE = new Route("a", 7, List.of("b", "c"));
    private static final Attempt ATTEMPT = new Attempt(8, true, false);
    private static final Fence FENCE = new Fence(9, "s");
    private static final List<LeaseTtl> LEASES = List.of(new LeaseTtl(1, 2), new LeaseTtl(3, 0));

    private static final StandbyState STATE_OF_VERSION_3 =
            StandbyState.NONE
                    .claimed(1, "a")
                    .withCopy()
                    .with(MARK)
                    .with(STAMP)
                    .with(new Transfer(2, 3, false))
                    .stopped("r")
                    .promoted(Promotion.ofVersion3(4, 5));

    record Sample(String hex, StandbyCommand command) {}

    static final List<Sample> SAMPLES =
            List.of(
                    new Sample("01 02c3a9", new StandbyCommand.Claim("é")),
                    new Sample("02 01 7879", new StandbyCommand.Stage(true, Bytes.utf8("xy"))),
                    new Sample("03 020406070a 01760c", new StandbyCommand.InstallCopy(MARK, STAMP)),
                    new Sample(
                            "04 0202040600 78",
                            new StandbyCommand.WriteRevisions(LEASES, Bytes.utf8("x"))),
                    new Sample("05 00", new StandbyCommand.SetLeases(List.of())),
                    new Sample(
                            "06 01760c",
                            new StandbyCommand.SetAuth(STAMP, AuthStore.State.INITIAL)),
                    new Sample(
                            "06 01760c 00020000",
                            new StandbyCommand.SetAuth(
                                    STAMP,
                                    new AuthStore.State(
                                            false, 2, new TreeMap<>(), new TreeMap<>()))),
                    new Sample("07 8001", new StandbyCommand.CompactTo(64)),
                    new Sample("08 020406070a", new StandbyCommand.SetMark(MARK)),
                    new Sample("09 0172", new StandbyCommand.Stop("r")),
                    new Sample("0a 02 04 020406070a", new StandbyCommand.Promote(1, 2, MARK)),
                    new Sample(
                            "0b %016x %016x %016x %016x %016x 06 %016x".formatted(1, 2, 3, 4, 5, 7),
                            new StandbyCommand.AdoptHistory(
                                    new History(1, 2, 3, 4, 5, History.Cause.PROMOTED, 7))),
                    new Sample("0c 01 0162", new StandbyCommand.SetMembers(List.of("b"))),
                    new Sample("0d 02 01 040608 020406070a", takeOver(Fork.Jump.MICROSECONDS)),
                    new Sample("0e 02 100100", new StandbyCommand.BeginAttempt(1, ATTEMPT)),
                    new Sample("0f 02", new StandbyCommand.GiveUpAttempt(1)),
                    new Sample(
                            "10 02 04 02",
                            new StandbyCommand.ReportOldSource(1, 2, OldSource.FOLLOWS)),
                    new Sample("11 120173", new StandbyCommand.RaiseFence(FENCE)),
                    new Sample("12 02", new StandbyCommand.LiftFence(1)),
                    new Sample(
                            "13 02 04 01610e0201620163 020406070a 01",
                            new StandbyCommand.Follow(1, 2, ROUTE, MARK, true)),
                    new Sample("14 02 01 040608 020406070a", takeOver(Fork.Jump.SHORT)),
                    new Sample("15 02 01 040608 020406070a", takeOver(Fork.Jump.GAP)));

    private static StandbyCommand takeOver(Fork.Jump jump) {
        return new StandbyCommand.TakeOver(
                1, true, new Fork(2, 3, History.Cause.PROMOTED, 4, jump, 0), MARK);
    }

    private static Bytes bytes(String hex) {
        return Bytes.owned(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @ParameterizedTest
    @FieldSource("SAMPLES")
    void commandKeepsItsBytes(Sample sample) {
        Bytes entry = bytes("a9 01" + sample.hex);

        assertThat(StandbyCodec.encode(-1, sample.command)).isEqualTo(entry);
        assertThat(StandbyCodec.decode(entry))
                .isEqualTo(new StandbyCodec.Entry(-1, sample.command));
    }

    @Test
    void everyCommandHasASample() {
        assertThat(SAMPLES)
                .<Class<?>>extracting(sample -> sample.command.getClass())
                .containsOnly(StandbyCommand.class.getPermittedSubclasses());
    }

    @Test
    void stateOfVersion3KeepsItsBytes() {
        assertEncodes(STATE_OF_VERSION_3, "01 03 02 0161 01 020406070a 01760c 040300 0172 080a");
    }

    @Test
    void stateOfVersion4KeepsItsBytes() {
        assertEncodes(
                STATE_OF_VERSION_3
                        .with(new Promotion(4, 5, false, 6, OldSource.HAS_OTHER_USERS))
                        .with(ROUTE)
                        .with(ATTEMPT)
                        .with(FENCE),
                "02 03 02 0161 01 020406070a 01760c 040300 0172 080a"
                        + "000c01 01610e0201620163 100100 120173");
    }

    private static void assertEncodes(StandbyState state, String hex) {
        assertThat(StandbyCodec.encode(state)).isEqualTo(bytes(hex));
        assertThat(StandbyCodec.decodeState(bytes(hex))).isEqualTo(state);
    }

    @ParameterizedTest
    @ValueSource(strings = {"00", "7f", "07", "07 02 00", "02 02", "0c 05 0162", "10 02 04 7f"})
    void rejectsMalformedCommand(String hex) {
        assertThatThrownBy(() -> StandbyCodec.decode(bytes("a9 01" + hex)))
                .isInstanceOf(MalformedCommand.class);
    }
}

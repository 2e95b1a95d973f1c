package io.jangada.sim.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/** Correct state machines pass, and the settings take effect. */
@Tag("long")
final class SimulationTest {
    private static Simulation<Ledger> ledger() {
        return Simulation.of(Ledger::new).commands(Ledger::command).invariant(Ledger::balanced);
    }

    @Test
    void defaultsExerciseEveryKindOfFault() {
        SimulationReport report = ledger().run();

        assertThat(report.seeds()).isEqualTo(20);
        assertThat(report.commands()).isGreaterThan(2000);
        assertThat(List.of(report.snapshots(), report.restores())).allMatch(count -> count > 60);
        assertThat(
                        List.of(
                                report.crashes(),
                                report.partitions(),
                                report.diskErrors(),
                                report.membershipChanges()))
                .allMatch(count -> count >= 10);
        assertThat(report.retries()).isZero();
        assertThat(report.toString()).startsWith("20 seeds passed: " + report.commands());
    }

    @Test
    @Tag("slow")
    void correctMachinePassesManySeedsInEveryClusterSize() {
        for (int members = 1; members <= 7; members++) {
            assertThat(ledger().members(members).seeds(50).run().restores()).isGreaterThan(50);
            Simulation<SessionLedger> withSessions =
                    Simulation.of(() -> new SessionLedger(new int[2])).commands(Ledger::command);
            assertThat(withSessions.members(members).seeds(50).run().retries()).isGreaterThan(50);
        }
    }

    /** Only a member's instance is both maintained and restored. */
    @Test
    void membersRestoreAtARestartAndOverOldState() {
        int[] overOldState = {0};
        class Watching extends Ledger {
            private boolean maintained;

            @Override
            public boolean maintain() {
                maintained = true;
                return false;
            }

            @Override
            public Loader restorer() {
                overOldState[0] += maintained && total > 0 ? 1 : 0;
                return super.restorer();
            }
        }
        long restores =
                Simulation.of(Watching::new).commands(Ledger::command).seeds(4).run().restores();

        assertThat((long) overOldState[0]).isPositive().isLessThan(restores);
    }

    /** Does not cache the result of closing an account. */
    private static final class SessionLedger extends Ledger implements ResultCodec<String> {
        private final int[] encodedAndDecoded;

        SessionLedger(int[] encodedAndDecoded) {
            this.encodedAndDecoded = encodedAndDecoded;
        }

        @Override
        public ResultCodec<String> resultCodec() {
            return this;
        }

        @Override
        public boolean isCacheable(String result) {
            return !result.startsWith("paid");
        }

        @Override
        public Bytes encode(String result) {
            assertThat(result).startsWith("balance");
            encodedAndDecoded[0]++;
            return Bytes.utf8(result);
        }

        @Override
        public String decode(Bytes bytes) {
            encodedAndDecoded[1]++;
            return bytes.text();
        }
    }

    /** Each encoding is decoded once to check it; further decodings answer retries. */
    @Test
    void clientsRetryInSessionsIfTheMachineHasACodec() {
        int[] counts = {0, 0};
        SimulationReport report =
                Simulation.of(() -> new SessionLedger(counts))
                        .commands(Ledger::command)
                        .seeds(4)
                        .run();

        assertThat(counts[1] - counts[0]).isBetween(10, (int) report.retries());
        assertThat(report.restores()).isPositive();
    }

    /** Its snapshot has a new field from cluster version 2 on. */
    @Test
    void snapshotFormatMayDependOnTheClusterVersion() {
        int[] highest = {0};
        class Versioned extends Ledger {
            private int version = 1;

            @Override
            public void clusterVersionRaised(int raised) {
                version = raised;
                highest[0] = raised;
            }

            @Override
            public Image snapshot() {
                return Image.of(Bytes.utf8(encode(total, balances) + (version > 1 ? " new" : "")));
            }
        }
        Simulation.of(Versioned::new).commands(Ledger::command).seeds(2).run();

        assertThat(highest[0]).isEqualTo(ClusterVersion.LATEST);
    }

    @Test
    void streamingMachinePasses() {
        assertThat(
                        Simulation.of(StreamingLedger::new)
                                .commands(Ledger::command)
                                .seeds(2)
                                .run()
                                .restores())
                .isPositive();
    }

    @Test
    void machineWithoutSnapshotsPassesAndTheReportSaysSo() {
        StateMachine<Integer> stateless = (_, command) -> command.size();
        SimulationReport report =
                Simulation.of(() -> stateless).commands(_ -> Bytes.EMPTY).seeds(2).run();

        assertThat(report.commands()).isPositive();
        assertThat(report.restores()).isZero();
        assertThat(report.toString()).contains("no snapshots (the state machine has none)");
    }

    private static final class Receipt {
        final byte[] text;

        Receipt(String text) {
            this.text = Bytes.utf8(text).toArray();
        }
    }

    @Test
    void resultsWithoutEqualsRaiseNoFalseAlarm() {
        List<Function<String, @Nullable Object>> kinds =
                List.of(
                        _ -> null,
                        text -> Bytes.utf8(text).toArray(),
                        text -> List.of(new Receipt(text).text, new Receipt(text)),
                        IllegalArgumentException::new,
                        _ -> new Object());
        class Varied implements StateMachine<Object> {
            private final Ledger ledger = new Ledger();

            @Override
            @SuppressWarnings("NullAway")
            public Object apply(long index, Bytes command) {
                String result = ledger.apply(index, command);
                int kind = (int) (index % (kinds.size() + 1));
                return kind == kinds.size() ? ledger.balances : kinds.get(kind).apply(result);
            }
        }
        assertThat(Simulation.of(Varied::new).commands(Ledger::command).seeds(2).run().commands())
                .isPositive();
    }

    /** Does everything that the contract of a state machine allows to vary between members. */
    private static final class Optimized extends Ledger {
        private final List<Long> latencies = new ArrayList<>();
        private TreeMap<String, Long> published = new TreeMap<>();
        private long publishedTotal;
        private long publishedIndex;

        @Override
        public String apply(long index, Bytes command) {
            assertThat(index).isGreaterThan(publishedIndex);
            latencies.add(System.nanoTime());
            return super.apply(index, command);
        }

        @Override
        public void applyWithoutResult(long index, Bytes command) {
            super.apply(index, command);
        }

        @Override
        public void applied(long index) {
            published = new TreeMap<>(balances);
            publishedTotal = total;
            publishedIndex = index;
        }

        @Override
        public boolean maintain() {
            latencies.clear();
            return true;
        }

        @Override
        public long linger() {
            return latencies.size() * 1_000_000L;
        }

        @Override
        public long snapshotBytes() {
            return 1L << 40;
        }

        @Override
        public Image snapshot() {
            return Image.of(Bytes.utf8(encode(publishedTotal, published) + " " + publishedIndex));
        }
    }

    @Test
    void cachesAndPublishedStateRaiseNoFalseAlarm() {
        SimulationReport report =
                Simulation.of(Optimized::new)
                        .commands(Ledger::command)
                        .invariant("published", ledger -> ledger.publishedTotal == ledger.total)
                        .state(ledger -> ledger.published)
                        .seeds(3)
                        .run();
        assertThat(report.restores()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7})
    void runsOtherClusterSizes(int members) {
        SimulationReport report = ledger().members(members).seed(-5).run();

        assertThat(report.restores()).isPositive();
        assertThat(report.toString()).isNotEqualTo(ledger().seed(-5).run().toString());
    }

    @Test
    void seedOverridesSeedsAndRepeatsExactly() {
        assertThat(ledger().seed(7).seeds(5).run().toString())
                .startsWith("1 seed passed")
                .isEqualTo(ledger().seed(7).run().toString());
    }

    @Test
    void longerDurationAppliesMoreCommands() {
        SimulationReport longer = ledger().seed(1).duration(Duration.ofSeconds(20)).run();

        assertThat(longer.commands()).isGreaterThan(2 * ledger().seed(1).run().commands());
        assertThat(longer.membershipChanges()).isLessThanOrEqualTo(2);
    }

    private static Simulation<StateMachine<Integer>> sending(int bytes, int oneIn) {
        StateMachine<Integer> sizes = (_, command) -> command.size();
        return Simulation.of(() -> sizes)
                .commands(random -> Bytes.owned(new byte[random.nextInt(oneIn) == 0 ? bytes : 1]))
                .seeds(1);
    }

    @Test
    void commandSizeIsLimitedBySetting() {
        assertThatThrownBy(sending(16_385, 1)::run)
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("16385 bytes, but maxCommandBytes is 16384");

        List<Integer> applied = new ArrayList<>();
        Simulation.of(() -> (StateMachine<Boolean>) (_, command) -> applied.add(command.size()))
                .commands(random -> Bytes.owned(new byte[random.nextInt(40) == 0 ? 1 << 20 : 1]))
                .maxCommandBytes(1 << 20)
                .seeds(1)
                .run();
        assertThat(applied).contains(1 << 20);
    }

    @Test
    void commandsOfOneSeedAreLimited() {
        assertThatThrownBy(sending(1 << 20, 1).maxCommandBytes(1 << 20)::run)
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("limit of 32 MiB");
    }

    @Test
    @SuppressWarnings("NullAway")
    void argumentErrorsNameTheSetting() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger().seeds(0))
                .withMessage("seeds must be from 1 to 1000000, was 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger().members(8))
                .withMessage("members must be from 1 to 7, was 8");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger().maxCommandBytes((1 << 20) + 1))
                .withMessage("maxCommandBytes must be from 1 to 1048576, was 1048577");
        for (Duration duration : List.of(Duration.ofMillis(4999), Duration.ofDays(1L << 40))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> ledger().duration(duration))
                    .withMessage("duration must be from 5 seconds to 10 minutes, was " + duration);
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger().invariant(" ", _ -> true))
                .withMessage("invariant name must not be blank");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger().invariant("a", _ -> true).invariant("a", _ -> true))
                .withMessage("invariant \"a\" was already added");
        assertThatNullPointerException()
                .isThrownBy(() -> ledger().commands(null))
                .withMessage("commands must not be null");
        assertThatIllegalStateException()
                .isThrownBy(Simulation.of(Ledger::new)::run)
                .withMessageStartingWith("commands must be set");
    }

    @Test
    void ledgerSurvivesFaults() {
        Simulation.of(Ledger::new)
                .commands(random ->
                        Bytes.utf8("deposit a" + random.nextInt(4) + " " + random.nextInt(10)))
                .invariant(Ledger::balanced)
                .seeds(20)
                .run();
    }
}

package io.jangada.sim.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.RaftCodec;
import io.jangada.node.StateMachine;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;
import io.jangada.node.TypedStateMachine;
import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** A correct state machine of each kind passes each single seed, and one that throws is named. */
class CorrectMachinesTest {
    private static final RaftCodec<Long> LONG = RaftCodec.ofLong();
    private static final long SEEDS = Long.getLong("seeds", 1);

    @TempDir Path directory;

    /** Each command takes or frees a seat. */
    private static class Seats implements TypedStateMachine<Long, Long> {
        long held;
        String failing = "";

        final void enter(String method) {
            if (method.equals(failing)) {
                throw new IllegalStateException("broken");
            }
        }

        @Override
        public RaftCodec<Long> commandCodec() {
            return LONG;
        }

        @Override
        public Long apply(long index, Long seat) {
            held ^= 1L << seat;
            return held;
        }

        final Image image() {
            return Image.of(LONG.encode(held));
        }

        final Loader loader() {
            return Loader.whole(bytes -> held = LONG.decode(bytes));
        }
    }

    /** Has a snapshot at one call in {@code period}. */
    private static class Moody extends Seats {
        private final int period;
        private int calls;

        Moody(int period) {
            this.period = period;
        }

        @Override
        public @Nullable Image snapshot() {
            return ++calls % period == 0 ? image() : null;
        }

        @Override
        public Loader restorer() {
            return loader();
        }
    }

    /** One file has the seats, the position and the saved results. It has no snapshots. */
    private static class Stored extends Seats implements DurableStateMachine<Long> {
        private final TreeMap<Long, Bytes> saved = new TreeMap<>();
        private final Path file;

        Stored(Path directory) {
            file = directory.resolve("state");
        }

        @Override
        public Position open() {
            if (!Files.exists(file)) {
                return Position.NONE;
            }
            try (var in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)))) {
                held = in.readLong();
                for (int count = in.readInt(); count > 0; count--) {
                    saved.put(in.readLong(), Bytes.copyOf(in.readNBytes(in.readInt())));
                }
                return new Position(in.readLong(), in.readLong());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        @Override
        public void commit(Position position) {
            enter("commit");
            var bytes = new ByteArrayOutputStream();
            try (var out = new DataOutputStream(bytes)) {
                out.writeLong(held);
                out.writeInt(saved.size());
                for (Map.Entry<Long, Bytes> result : saved.entrySet()) {
                    out.writeLong(result.getKey());
                    out.writeInt(result.getValue().size());
                    out.write(result.getValue().toArray());
                }
                out.writeLong(position.index());
                out.writeLong(position.term());
                Path next = Files.write(file.resolveSibling("next"), bytes.toByteArray());
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void saveResult(long index, Bytes result) {
            enter("saveResult");
            saved.put(index, result);
        }

        @Override
        public @Nullable Bytes savedResult(long index) {
            enter("savedResult");
            return saved.get(index);
        }

        @Override
        public void discardResults(long index) {
            enter("discardResults");
            saved.headMap(index, true).clear();
        }
    }

    /** Has a snapshot at every other call, and only the restorer that takes a version. */
    private static final class Chunked extends Stored {
        private int calls;

        Chunked(Path directory) {
            super(directory);
        }

        @Override
        public @Nullable Image snapshot() {
            return ++calls % 2 == 0 ? image() : null;
        }

        @Override
        public Loader restorer(int clusterVersion) {
            return loader();
        }
    }

    /** Durable, timed, typed, streaming and with sessions. Each seat that is held has a timer. */
    private static final class Holds extends Stored
            implements TimedStateMachine<Long>, StreamingStateMachine<Long> {
        private final Timers timers = Timers.create();

        Holds(Path directory, String failing) {
            super(directory);
            this.failing = failing;
        }

        @Override
        public Timers timers() {
            return timers;
        }

        @Override
        public ResultCodec<Long> resultCodec() {
            return LONG;
        }

        @Override
        public Long apply(long index, Long seat) {
            if (!timers.cancel(seat)) {
                timers.schedule(seat, timers.now().plusSeconds(600));
            }
            return super.apply(index, seat);
        }

        @Override
        public void onTimer(long index, long seat) {
            if (seat == 3) {
                enter("onTimer");
            }
            held &= ~(1L << seat);
        }

        @Override
        public SnapshotWriter captureSnapshot() {
            enter("captureSnapshot");
            byte[] copy = ByteBuffer.allocate(Long.BYTES).putLong(held).array();
            return out -> out.write(copy);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            captureSnapshot().writeTo(out);
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            enter("readSnapshot");
            held = new DataInputStream(in).readLong();
        }
    }

    private static <M extends StateMachine<?>> Simulation<M> withSeats(Simulation<M> simulation) {
        return simulation.commands(LONG, random -> random.nextLong(6));
    }

    private static void assertPasses(Simulation<?> simulation) {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertThat(simulation.seed(seed).run().commands()).isPositive());
    }

    private Simulation<Holds> holds(String failing) {
        return withSeats(Simulation.of(directory, files -> new Holds(files, failing)))
                .invariant(holds -> Long.bitCount(holds.held) == holds.timers.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void durableAndTimed(int members) {
        assertPasses(holds("").members(members));
    }

    @Test
    void durableWithoutASnapshotAtEachCall() {
        assertPasses(withSeats(Simulation.of(directory, Chunked::new)));
    }

    @Test
    void durableMachineIsToldThatItNeedsSnapshots() {
        assertThatThrownBy(withSeats(Simulation.of(directory, Stored::new)).seeds(1)::run)
                .hasMessageStartingWith("Stored.snapshot breaks its contract.");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10, Integer.MAX_VALUE})
    void inMemoryWithASnapshotAtOneCallIn(int period) {
        assertPasses(withSeats(Simulation.of(() -> new Moody(period))));
    }

    @Test
    void rareSnapshotIsStillRestored() {
        Supplier<Moody> forgetful =
                () ->
                        new Moody(10) {
                            @Override
                            public Loader restorer() {
                                return Loader.whole(_ -> {});
                            }
                        };
        assertThatThrownBy(withSeats(Simulation.of(forgetful)).seeds(1)::run)
                .hasMessageContaining("loses state in a snapshot");
    }

    @Test
    void typedMachineGetsNoCommandThatAMemberWouldReject() {
        assertPasses(
                Simulation.of(Seats::new)
                        .commands(random ->
                                random.nextBoolean() ? LONG.encode(1L) : Bytes.utf8("x")));
    }

    @Test
    void runThatAppliesNothingDoesNotPass() {
        assertThatThrownBy(Simulation.of(Seats::new).commands(_ -> Bytes.utf8("x")).seeds(1)::run)
                .hasMessageContaining("No command was applied.");
    }

    @ParameterizedTest
    @CsvSource({
        "onTimer, onTimer for timer 3",
        "commit, The call for Position[index=",
        "saveResult, The call for index",
        "savedResult, The call for index",
        "captureSnapshot, The call in the initial state",
        "readSnapshot, Restoring the snapshot"
    })
    void failureNamesTheMethodAndItsInput(String method, String input) {
        assertThatThrownBy(holds(method).seeds(3)::run)
                .hasMessageStartingWith("Holds." + method + " threw an exception.")
                .hasMessageContaining(input);
    }
}

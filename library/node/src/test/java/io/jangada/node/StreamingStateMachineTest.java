package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.StreamingStateMachine.SnapshotWriter;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

class StreamingStateMachineTest {
    interface Reader {
        void read(InputStream in) throws IOException;
    }

    /** A state machine that consists of its two snapshot methods. */
    static class Machine implements StreamingStateMachine<Long> {
        private final SnapshotWriter writer;
        private final Reader reader;

        Machine(SnapshotWriter writer, Reader reader) {
            this.writer = writer;
            this.reader = reader;
        }

        @Override
        public Long apply(long index, Bytes command) {
            return index;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            writer.writeTo(out);
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            reader.read(in);
        }
    }

    static void roundTrip(SnapshotWriter writer, Reader reader) {
        Machine machine = new Machine(writer, reader);
        Loader restorer = machine.restorer();
        try (Image snapshot = machine.snapshot()) {
            for (Bytes chunk = snapshot.next(); chunk != null; chunk = snapshot.next()) {
                assertThat(chunk.size()).isBetween(1, SnapshotOutputStream.CHUNK_BYTES_MAX);
                restorer.take(chunk);
            }
        }
        restorer.end();
    }

    private static byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1023, 1024, 1025, 3072, (1 << 20) + 1})
    void restoresWhatWasWrittenInBulkOrByteByByte(int size) {
        byte[] state = randomBytes(size);
        ByteArrayOutputStream restored = new ByteArrayOutputStream();
        roundTrip(
                out -> out.write(state),
                in -> {
                    for (int next = in.read(); next >= 0; next = in.read()) {
                        restored.write(next);
                    }
                });
        assertThat(restored.toByteArray()).isEqualTo(state);

        byte[] again = new byte[size];
        roundTrip(
                out -> {
                    for (byte next : state) {
                        out.write(next);
                    }
                },
                in -> {
                    assertThat(in.available()).isEqualTo(size);
                    assertThat(in.read(again)).isEqualTo(size);
                    assertThat(in.read(new byte[1])).isEqualTo(-1);
                });
        assertThat(again).isEqualTo(state);
    }

    @Test
    void callsReaderForEmptySnapshot() {
        List<Integer> read = new ArrayList<>();
        roundTrip(OutputStream::close, in -> read.add(in.read()));
        assertThat(read).containsExactly(-1);
    }

    @Test
    void acceptsClosedGzipStreamsWhereverTheirTrailerFalls() {
        for (int size = 400; size < 1100; size++) {
            byte[] state = randomBytes(size);
            byte[] restored = new byte[size];
            roundTrip(
                    out -> {
                        try (OutputStream zipped = new GZIPOutputStream(out)) {
                            zipped.write(state);
                        }
                    },
                    in -> {
                        try (DataInputStream data = new DataInputStream(new GZIPInputStream(in))) {
                            data.readFully(restored);
                        }
                    });
            assertThat(restored).isEqualTo(state);
        }
    }

    @Test
    void namesReaderThatLeavesBytesUnreadEvenIfItClosesTheStream() {
        Reader forgetful =
                in -> {
                    try (DataInputStream data = new DataInputStream(in)) {
                        data.readLong();
                    }
                };
        assertThatThrownBy(() -> roundTrip(out -> out.write(new byte[12]), forgetful))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("$Machine.readSnapshot left 4 of the snapshot's 12 bytes");
        assertThatThrownBy(() ->
                        roundTrip(out -> out.write(new byte[1033]), in -> in.readNBytes(1000)))
                .hasMessageContaining("left 33 of the snapshot's 1033 bytes unread");
    }

    @Test
    void explainsReadPastTheEnd() {
        assertThatThrownBy(() ->
                        roundTrip(
                                out -> new DataOutputStream(out).writeInt(1),
                                in -> new DataInputStream(in).readLong()))
                .hasMessageContaining("read past the end of a snapshot of 4 bytes")
                .hasMessageContaining("flush");
    }

    @Test
    void keepsTheCauseOfAFailure() {
        IOException cause = new IOException("unknown format");
        SnapshotWriter failingWriter =
                _ -> {
                    throw cause;
                };
        Reader failingReader =
                _ -> {
                    throw cause;
                };
        assertThatThrownBy(() -> roundTrip(failingWriter, _ -> {}))
                .hasMessageContaining("$Machine could not write its snapshot")
                .hasCause(cause);
        assertThatThrownBy(() -> roundTrip(_ -> {}, failingReader))
                .hasMessageContaining("$Machine.readSnapshot failed")
                .hasCause(cause);
    }

    @Test
    void rejectsStreamsThatAreUsedAfterTheCall() {
        List<OutputStream> outs = new ArrayList<>();
        List<InputStream> ins = new ArrayList<>();
        roundTrip(outs::add, ins::add);
        assertThatThrownBy(() -> outs.getFirst().write(1)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> ins.getFirst().read()).isInstanceOf(IOException.class);
    }

    @Test
    void serializesBeforeTheStateChangesAgain() {
        byte[] state = {1, 2};
        Image snapshot = new Machine(out -> out.write(state), _ -> {}).snapshot();
        Arrays.fill(state, (byte) 9);
        assertThat(snapshot.next()).isEqualTo(Bytes.copyOf(new byte[] {1, 2}));
    }

    @Test
    void serializesCapturedStateOnlyWhenItIsReadAndClosesItOnce() {
        List<String> calls = new ArrayList<>();
        Machine machine =
                new Machine(_ -> calls.add("writeSnapshot"), _ -> {}) {
                    @Override
                    public SnapshotWriter captureSnapshot() {
                        return new SnapshotWriter() {
                            @Override
                            public void writeTo(OutputStream out) throws IOException {
                                calls.add("writeTo");
                                out.write('x');
                            }

                            @Override
                            public void close() {
                                calls.add("close");
                            }
                        };
                    }
                };
        try (Image snapshot = machine.snapshot()) {
            assertThat(calls).isEmpty();
            assertThat(snapshot.next()).isEqualTo(Bytes.utf8("x"));
            assertThat(snapshot.next()).isNull();
        }
        assertThat(calls).containsExactly("writeTo", "close");

        calls.clear();
        machine.snapshot().close();
        assertThat(calls).containsExactly("close");
    }

    /** The chunks share one array, so that the test needs no large heap. */
    @Test
    void readsMoreThanTwoGibibytes() throws IOException {
        int count = 8200;
        Bytes chunk = Bytes.owned(new byte[SnapshotOutputStream.CHUNK_BYTES_MAX]);
        SnapshotBuffer buffer = new SnapshotBuffer(null);
        Collections.nCopies(count, chunk).forEach(buffer::add);
        try (SnapshotInputStream in = new SnapshotInputStream(buffer)) {
            assertThat(in.available()).isEqualTo(Integer.MAX_VALUE);
            assertThat(in.transferTo(OutputStream.nullOutputStream()))
                    .isEqualTo((long) count * chunk.size())
                    .isGreaterThan(1L << 31);
            assertThat(in.isConsumed()).isTrue();
        }
    }

    @Test
    void durableMachineBuffersALargeSnapshotInAFile(@TempDir Path directory) {
        class Blob implements DurableStateMachine<Long>, StreamingStateMachine<Long> {
            byte[] content = new byte[2 * SnapshotBuffer.HEAP_BYTES_MAX + 12_345];
            @Nullable Path bufferDirectory;

            @Override
            public Position open() {
                return Position.NONE;
            }

            @Override
            public Long apply(long index, Bytes command) {
                return index;
            }

            @Override
            public void commit(Position position) {}

            @Override
            public void flush() {}

            @Override
            public void writeSnapshot(OutputStream out) throws IOException {
                out.write(content);
            }

            @Override
            public void readSnapshot(InputStream in) throws IOException {
                content = in.readAllBytes();
            }

            @Override
            public @Nullable Path snapshotBufferDirectory() {
                return bufferDirectory != null
                        ? bufferDirectory
                        : StreamingStateMachine.super.snapshotBufferDirectory();
            }
        }
        Blob source = new Blob();
        Blob target = new Blob();
        assertThat(source.snapshotBufferDirectory()).isDirectory();
        source.bufferDirectory = directory;
        target.bufferDirectory = directory;
        new Random(1).nextBytes(source.content);

        Loader loader = target.restorer();
        try (Image image = source.snapshot()) {
            for (Bytes chunk = image.next(); chunk != null; chunk = image.next()) {
                loader.take(chunk);
            }
        }
        loader.end();
        assertThat(Bytes.owned(target.content).equals(Bytes.owned(source.content))).isTrue();
        assertThat(directory).isEmptyDirectory();

        source.bufferDirectory = directory.resolve("missing");
        assertThatThrownBy(source::snapshot)
                .hasMessageContaining("cannot buffer a snapshot in " + source.bufferDirectory);
        assertThatThrownBy(() -> source.restorer().take(Bytes.owned(source.content)))
                .hasMessageContaining("override snapshotBufferDirectory");
    }
}

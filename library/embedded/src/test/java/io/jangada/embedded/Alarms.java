package io.jangada.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Sets a timer for the command "ID INSTANT", and cancels one for "ID". Its state is a journal with
 * the index and the time of each command and timer. Archives of releases hold its formats.
 */
class Alarms implements TimedStateMachine<Long>, StreamingStateMachine<Long> {
    private final Timers timers = Timers.create();
    private String journal = "";

    String journal() {
        return journal;
    }

    @Override
    public Timers timers() {
        return timers;
    }

    /** Returns the number of pending timers. */
    @Override
    public Long apply(long index, Bytes command) {
        String[] words = command.text().split(" ", -1);
        if (words.length == 1) {
            timers.cancel(Long.parseLong(words[0]));
        } else {
            timers.schedule(Long.parseLong(words[0]), Instant.parse(words[1]));
        }
        journal += index + " " + timers.now() + " command " + command.text() + "\n";
        return (long) timers.size();
    }

    @Override
    public void onTimer(long index, long id) {
        journal += index + " " + timers.now() + " fired " + id + "\n";
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        out.write(journal.getBytes(UTF_8));
    }

    @Override
    public void readSnapshot(InputStream in) throws IOException {
        journal = new String(in.readAllBytes(), UTF_8);
    }

    /** Writes its file at each commit, so a kill leaves it ahead of the member's checkpoint. */
    static final class Durable extends Alarms implements DurableStateMachine<Long> {
        private final Path file;
        private final NavigableMap<Long, Bytes> results = new TreeMap<>();

        Durable(Path file) {
            this.file = file;
        }

        @Override
        public Position open() {
            if (!Files.exists(file)) {
                return Position.NONE;
            }
            try (var in = new DataInputStream(Files.newInputStream(file))) {
                Position position = new Position(in.readLong(), in.readLong());
                for (int left = in.readInt(); left > 0; left--) {
                    results.put(in.readLong(), Bytes.copyOf(in.readNBytes(in.readInt())));
                }
                readSnapshot(in);
                return position;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        @Override
        public void commit(Position position) {
            try (var out = new DataOutputStream(Files.newOutputStream(file))) {
                out.writeLong(position.index());
                out.writeLong(position.term());
                out.writeInt(results.size());
                for (Map.Entry<Long, Bytes> result : results.entrySet()) {
                    out.writeLong(result.getKey());
                    out.writeInt(result.getValue().size());
                    out.write(result.getValue().toArray());
                }
                writeSnapshot(out);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        /** No test of this machine cuts the power. */
        @Override
        public void flush() {}

        @Override
        public void saveResult(long index, Bytes result) {
            results.put(index, result);
        }

        @Override
        public @Nullable Bytes savedResult(long index) {
            return results.get(index);
        }

        @Override
        public void discardResults(long index) {
            results.headMap(index, true).clear();
        }
    }
}

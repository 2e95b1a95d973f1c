package io.jangada.examples;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.Node;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A replicated append-only log that any member can write and read. A command has the form "writer
 * number line". The number makes it idempotent: a command that is retried after an unknown outcome
 * is not appended twice.
 */
final class ReplicatedLog implements StateMachine<Long> {
    /**
     * The lines by position, from 1. The apply thread appends, any thread reads, and no line is
     * removed.
     */
    private volatile ConcurrentSkipListMap<Long, Bytes> lines = new ConcurrentSkipListMap<>();

    /** The last append of each writer. */
    private final TreeMap<String, LastAppend> lastByWriter = new TreeMap<>();

    private record LastAppend(long number, long position) {}

    /** Returns the position of the writer's last line, or 0 if the command is malformed. */
    @Override
    public Long apply(long index, Bytes command) {
        String[] words = command.text().split(" ", 3);
        if (words.length < 3 || !words[1].matches("[0-9]{1,18}")) {
            return 0L; // An exception would stop every member.
        }
        LastAppend newest = new LastAppend(Long.parseLong(words[1]), lastPosition() + 1);
        LastAppend old = lastByWriter.get(words[0]);
        if (old != null && old.number >= newest.number) {
            return old.position;
        }
        lastByWriter.put(words[0], newest);
        lines.put(newest.position, command);
        return newest.position;
    }

    private long lastPosition() {
        return lines.isEmpty() ? 0 : lines.lastKey();
    }

    /** Lines are immutable, so the snapshot can be written while more are appended. */
    @Override
    public Image snapshot() {
        var each = lines.headMap(lastPosition() + 1).values().iterator();
        return () -> each.hasNext() ? withLength(each.next()) : null;
    }

    private static Bytes withLength(Bytes line) {
        ByteBuffer buffer = ByteBuffer.allocate(4 + line.size()).putInt(line.size());
        line.writeTo(buffer);
        return Bytes.copyOf(buffer.flip());
    }

    @Override
    public Loader restorer() {
        return Loader.whole(image -> {
            ReplicatedLog loaded = new ReplicatedLog();
            for (ByteBuffer rest = image.buffer(); rest.hasRemaining(); ) {
                byte[] line = new byte[rest.getInt()];
                rest.get(line);
                var unused = loaded.apply(0, Bytes.owned(line));
            }
            lastByWriter.clear();
            lastByWriter.putAll(loaded.lastByWriter);
            lines = loaded.lines;
        });
    }

    /**
     * Reads the lines from the given position on, including all that were acknowledged before this
     * call.
     */
    ReadOutcome tail(Node<Long> member, long position, BiConsumer<Long, String> reader) {
        ReadOutcome outcome = member.read(ReadMode.READ_INDEX).join();
        if (outcome instanceof ReadOutcome.Ready) { // Otherwise the caller tries another member.
            lines.tailMap(position)
                    .forEach((linePosition, line) -> reader.accept(linePosition, line.text()));
        }
        return outcome;
    }

    static void run(Path directory, Consumer<String> out) {
        ReplicatedLog third = new ReplicatedLog();
        var logs = List.of(new ReplicatedLog(), new ReplicatedLog(), third);
        try (LocalCluster<Long> cluster = LocalCluster.open(directory, logs)) {
            out.accept("" + cluster.proposeIdempotent("anna 1 good morning"));
            // A retry, as after an unknown outcome.
            out.accept("" + cluster.proposeIdempotent("anna 1 good morning"));
            third.tail(
                    cluster.members().get(2),
                    1,
                    (linePosition, line) -> out.accept(linePosition + ": " + line));
        }
    }
}

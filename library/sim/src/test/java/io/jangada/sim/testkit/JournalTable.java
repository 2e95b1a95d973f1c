package io.jangada.sim.testkit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.RaftCodec;
import io.jangada.node.StreamingStateMachine;
import io.jangada.raft.Bytes;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/**
 * Counters in a file of which each line is a transaction. A change is "key=value", "key" to delete
 * it, or "*" to delete all. The key "@" holds the position, and later keys are in no snapshot. It
 * has no fsync, which no simulation sees.
 */
class JournalTable implements DurableStateMachine<String>, StreamingStateMachine<String> {
    final TreeMap<String, String> rows = new TreeMap<>();
    final List<String> batch = new ArrayList<>();
    private final Path file;

    JournalTable(Path directory) {
        file = directory.resolve("journal");
    }

    static Bytes command(Random random) {
        return Bytes.utf8((random.nextInt(3) == 0 ? "-" : "+") + random.nextInt(5));
    }

    @Override
    public Position open() {
        try {
            String text = Files.exists(file) ? Files.readString(file) : "";
            text = text.substring(0, text.lastIndexOf('\n') + 1);
            Files.writeString(file, text);
            text.lines().forEach(line -> List.of(line.split(" ", -1)).forEach(this::change));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        batch.clear();
        String stored = rows.remove("@");
        if (stored == null) {
            change("*");
            return Position.NONE;
        }
        String[] fields = stored.split("/", 2);
        return new Position(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
    }

    final void change(String change) {
        String[] parts = change.split("=", 2);
        if (change.equals("*")) {
            rows.clear();
        } else if (parts.length == 1) {
            rows.remove(change);
        } else {
            rows.put(parts[0], parts[1]);
        }
        batch.add(change);
    }

    final void writeBatch() {
        try {
            Files.writeString(file, String.join(" ", batch) + "\n", CREATE, APPEND);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        batch.clear();
    }

    String get(String key) {
        return rows.getOrDefault(key, "0");
    }

    @Override
    public String apply(long index, Bytes command) {
        String key = command.text().substring(1);
        String old = get(key);
        change(command.at(0) == '-' ? key : key + "=" + (Long.parseLong(old) + 1));
        return old;
    }

    @Override
    public void commit(Position position) {
        batch.add("@=" + position.index() + "/" + position.term());
        writeBatch();
    }

    @Override
    public void flush() {}

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        for (var row : rows.headMap("@").entrySet()) {
            new DataOutputStream(out).writeUTF(row.getKey() + "=" + row.getValue());
        }
    }

    void beginRestore() {
        change("*");
    }

    @Override
    public void readSnapshot(InputStream in) throws IOException {
        beginRestore();
        while (in.available() > 0) {
            change(new DataInputStream(in).readUTF());
            writeBatch();
        }
    }

    @Override
    public RaftCodec<String> resultCodec() {
        return RaftCodec.ofString();
    }
}

package io.jangada.sim.testkit;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.raft.Bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/** The directory of one durable {@link Instance}, and the calls that make its state durable. */
final class Storage {
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(60);

    /** What a crash leaves: the files, and the positions that {@code open} may find in them. */
    record Remains(DirectoryImage files, List<Position> positions) {
        static final Remains NONE = new Remains(DirectoryImage.EMPTY, List.of(Position.NONE));
    }

    final Instance instance;
    final DurableStateMachine<?> machine;
    private final Path directory;

    /** The oldest position that a crash may leave, and then the later ones up to the current. */
    private final List<Position> positions;

    private boolean closed;

    /** Creates an instance on a copy of {@code remains}, in a new directory, without opening it. */
    Storage(Path parent, Remains remains, Function<Path, Instance> factory) {
        try {
            directory = Files.createTempDirectory(Files.createDirectories(parent), "member-");
            remains.files().writeTo(directory);
        } catch (IOException failure) {
            throw DirectoryImage.unusable("Writing to " + parent + " failed: " + failure, failure);
        }
        try {
            instance = factory.apply(directory);
        } catch (Defect failed) {
            delete(directory);
            throw failed;
        }
        machine = (DurableStateMachine<?>) instance.machine;
        positions = new ArrayList<>(remains.positions());
    }

    Position open() {
        Position found = instance.call("open", machine::open);
        if (!positions.contains(found)) {
            String expected =
                    positions.size() == 1
                            ? positions.getFirst().toString()
                            : "a committed one from %s to %s"
                                    .formatted(positions.getFirst(), positions.getLast());
            throw new Defect(
                    Problem.WRONG_POSITION,
                    instance.name(),
                    "It returned %s, but must return %s.".formatted(found, expected));
        }
        positions.removeIf(lost -> lost.index() > found.index());
        instance.onOpened(found.index());
        return found;
    }

    void commit(Position position) {
        instance.run("commit", position, () -> machine.commit(position));
        if (!positions.getLast().equals(position)) {
            positions.add(position);
        }
    }

    /** Waits for a flush in real time, so that the simulated time does not depend on it. */
    void flush() {
        instance.run("flush", machine::flush);
        long index = positions.getLast().index();
        long startNanos = System.nanoTime();
        while (instance.call("durableIndex", machine::durableIndex) < index) {
            if (System.nanoTime() - startNanos > FLUSH_TIMEOUT.toNanos()) {
                throw new Defect(
                        Problem.BROKEN_CONTRACT,
                        instance.name() + ".durableIndex",
                        "It is below the committed index " + index + " a minute after flush.");
            }
            instance.maintain();
            LockSupport.parkNanos(100_000);
        }
        positions.subList(0, positions.size() - 1).clear();
    }

    /** From the start of a restore until the next flush, a crash may leave an empty state. */
    void onRestore() {
        positions.addFirst(Position.NONE);
    }

    long durableIndex() {
        return positions.getFirst().index();
    }

    void requireSavedResult(long index, Bytes saved) {
        instance.run(
                "savedResult",
                "index " + index,
                () -> {
                    if (!saved.equals(machine.savedResult(index))) {
                        throw new Defect(
                                Problem.STORAGE_OMITS_STATE,
                                instance.name(),
                                "savedResult("
                                        + index
                                        + ") does not return what saveResult was given.");
                    }
                });
    }

    /** Returns what would remain if the process were killed now. */
    Remains remains() {
        return new Remains(DirectoryImage.of(directory), List.copyOf(positions));
    }

    /** Closes the state machine and deletes its directory. A repeated call does nothing. */
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            if (machine instanceof AutoCloseable closeable) {
                closeable.close();
            }
        } catch (Exception failure) {
            throw new Defect(
                    Problem.BROKEN_CONTRACT,
                    instance.name() + ".close",
                    "It threw " + Printable.line(failure.toString()),
                    failure);
        } finally {
            delete(directory);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException failure) {
            throw DirectoryImage.unusable("Deleting it failed: " + failure, failure);
        }
    }
}

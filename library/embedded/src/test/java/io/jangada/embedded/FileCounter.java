package io.jangada.embedded;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.RaftCodec;
import io.jangada.node.TypedStateMachine;
import io.jangada.raft.Bytes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Adds up decimal commands, and stores the sum with its position in a file at each flush. */
final class FileCounter implements DurableStateMachine<Long>, TypedStateMachine<Long, Long> {
    static final RaftCodec<Long> COMMANDS =
            RaftCodec.ofText("decimal", String::valueOf, Long::valueOf);

    /** Emits each amount but 0. */
    final RaftEmitter<String> emitter = SubscriptionTest.WORDS.newEmitter();

    volatile boolean diskFull;

    private final Path file;
    private long sum;
    private Position committed = Position.NONE;
    private long committedSum;
    private long durableIndex;

    /** The commands that this instance has applied. */
    private volatile int commands;

    FileCounter(Path file) {
        this.file = file;
    }

    long sum() {
        return sum;
    }

    @Override
    public Position open() {
        try {
            if (Files.exists(file)) {
                String[] fields = Files.readString(file).split(" ", -1);
                committed = new Position(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
                sum = Long.parseLong(fields[2]);
                committedSum = sum;
            }
            return committed;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public RaftCodec<Long> commandCodec() {
        return COMMANDS;
    }

    @Override
    public Long apply(long index, Long amount) {
        commands = commands() + 1;
        if (amount != 0) {
            emitter.emit(index, amount.toString());
        }
        return sum += amount;
    }

    int commands() {
        return commands;
    }

    @Override
    public void commit(Position position) {
        committed = position;
        committedSum = sum;
    }

    @Override
    public void flush() {
        try {
            Path next = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(
                    next, committed.index() + " " + committed.term() + " " + committedSum);
            force(next);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            force(file.toAbsolutePath().resolveSibling(""));
            durableIndex = committed.index();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public Image snapshot() {
        return Image.of(Bytes.utf8(Long.toString(sum)));
    }

    @Override
    public Loader restorer() {
        return Loader.whole(bytes -> sum = Long.parseLong(bytes.text()));
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Override
    public boolean isDiskFull() {
        return diskFull;
    }
}

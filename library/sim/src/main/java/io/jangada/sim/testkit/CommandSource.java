package io.jangada.sim.testkit;

import io.jangada.raft.Bytes;
import io.jangada.sim.internal.chance.KeyedRandom;

import org.jspecify.annotations.Nullable;

import java.util.Random;
import java.util.function.Function;

/** The application's command generator, with the random numbers of one seed. */
final class CommandSource {
    private static final String CULPRIT = "command generator";

    /** Every simulated disk may hold all commands of a seed in memory. */
    private static final long TOTAL_BYTES_MAX = 32 << 20;

    private final Function<? super Random, ? extends @Nullable Bytes> generator;
    private final long seed;
    private final int maxCommandBytes;

    /** {@link Random}'s algorithm is specified, so a seed gives the same commands on every JDK. */
    private final Random random;

    private int count;
    private long totalBytes;
    private long hash;

    CommandSource(
            Function<? super Random, ? extends @Nullable Bytes> generator,
            long seed,
            int maxCommandBytes) {
        this.generator = generator;
        this.seed = seed;
        this.maxCommandBytes = maxCommandBytes;
        this.random = new Random(KeyedRandom.of(seed, "commands", 0).bits());
    }

    /** Returns how many commands were generated. */
    int count() {
        return count;
    }

    Bytes next() {
        Bytes command =
                Instance.<@Nullable Bytes>guard(
                        Problem.TEST_THROWS,
                        CULPRIT,
                        () -> "Generating command number " + (count + 1),
                        () -> generator.apply(random));
        if (command == null) {
            throw new Defect(Problem.BAD_TEST, CULPRIT, "It returned null.");
        }
        if (command.size() > maxCommandBytes) {
            throw new Defect(
                    Problem.BAD_TEST,
                    CULPRIT,
                    "It returned a command of %s bytes, but maxCommandBytes is %s."
                            .formatted(command.size(), maxCommandBytes));
        }
        totalBytes += command.size();
        if (totalBytes > TOTAL_BYTES_MAX) {
            throw new Defect(
                    Problem.BAD_TEST,
                    CULPRIT,
                    "The commands of one seed exceed the simulation's limit of 32 MiB. Generate"
                            + " large commands less often, or shorten the duration.");
        }
        count++;
        hash = 31 * hash + command.hashCode();
        // The generator may reuse its buffer.
        return Bytes.owned(command.toArray());
    }

    /** Whether the generator returns the same commands when it is given the same seed again. */
    boolean isRepeatable() {
        CommandSource again = new CommandSource(generator, seed, maxCommandBytes);
        try {
            while (again.count < count) {
                again.next();
            }
        } catch (Defect differs) {
            return false;
        }
        return again.hash == hash;
    }
}

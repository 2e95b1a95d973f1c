package io.jangada.simtools.subsystem;

import io.jangada.sim.internal.cluster.SimRun;
import io.jangada.sim.world.World;
import io.jangada.simtools.backup.BackupSimulation;
import io.jangada.simtools.hosts.HostOperator;
import io.jangada.simtools.kubernetes.ReleaseOperator;
import io.jangada.simtools.locks.LockLoad;
import io.jangada.simtools.operator.Operator;
import io.jangada.simtools.seed.SeedRunner;
import io.jangada.simtools.standby.PairOperator;
import io.jangada.simtools.standby.StandbyLoad;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** A part of the product that a seed may switch on, with its own operator and oracle. */
public enum Subsystem {
    BACKUP("io.jangada.backup"),
    RELEASE("io.jangada"),
    HOSTS("io.jangada"),
    STANDBY("io.jangada.standby"),
    OPERATOR("io.jangada.node", "io.jangada.database"),
    SWITCHOVER("io.jangada"),
    LOCKS("io.jangada");

    private static final int SEEDS_PER_SAMPLE = 11;

    /** The logging framework keeps a logger's level only while the logger is referenced. */
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Logger> memberLogs;

    Subsystem(String... loggers) {
        this.memberLogs = Stream.of(loggers).map(Logger::getLogger).toList();
    }

    /** Returns the subsystem that this seed of a series of the mix switches on, if any. */
    public static @Nullable Subsystem sampledBy(long seed) {
        // Each runs twice in a row, because a seed's parity chooses the operator of a release.
        return seed % SEEDS_PER_SAMPLE == 0
                ? values()[Math.floorMod(seed / SEEDS_PER_SAMPLE / 2, values().length)]
                : null;
    }

    /** The option of {@code jangada sim} that selects it. */
    public String option() {
        return "--" + name().toLowerCase(Locale.ROOT);
    }

    /** The coverage counter of its runs. */
    public String label() {
        return "runs of sim " + option();
    }

    /** Runs one seed, and passes its events to {@code trace} unless that is null. */
    public World.Run run(long seed, @Nullable Consumer<String> trace) {
        memberLogs.forEach(log -> log.setLevel(Level.OFF));
        SimRun run = new SimRun(seed);
        run.traceSink = trace;
        try {
            Path folder = Files.createTempDirectory("jangada-sim-");
            Path scratchFile = folder.resolve("full.db");
            try {
                World.Run result =
                        switch (this) {
                            case BACKUP -> run.play(() -> BackupSimulation.play(run, scratchFile));
                            case RELEASE -> run.play(() -> ReleaseOperator.play(run, scratchFile));
                            case HOSTS -> run.play(() -> HostOperator.play(run));
                            case OPERATOR -> run.play(() -> Operator.play(run));
                            case SWITCHOVER -> run.play(() -> PairOperator.play(run));
                            case LOCKS -> run.play(LockLoad.world(seed));
                            case STANDBY -> run.play(StandbyLoad.world(seed));
                        };
                result.coverage().count(label());
                return result;
            } finally {
                Files.deleteIfExists(scratchFile);
                Files.delete(folder);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The entry point for mutants; see {@link SeedRunner#run(String, long, int)}. */
    public static @Nullable String run(String name, long firstSeed, int seeds) {
        return SeedRunner.findViolation(
                firstSeed, seeds, seed -> Stream.of(valueOf(name).run(seed, null)));
    }
}

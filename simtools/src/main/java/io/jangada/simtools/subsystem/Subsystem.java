package io.jangada.simtools.subsystem;

import io.jangada.sim.internal.cluster.SimRun;
import io.jangada.sim.internal.seed.SeedRunner;
import io.jangada.sim.world.World;
import io.jangada.simtools.backup.BackupSimulation;
import io.jangada.simtools.hosts.HostOperator;
import io.jangada.simtools.kubernetes.ReleaseOperator;
import io.jangada.simtools.standby.StandbyLoad;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;

/** A part of the product that a seed may switch on, with its own operator and oracle. */
public enum Subsystem {
    BACKUP("io.jangada.backup"),
    RELEASE("io.jangada"),
    HOSTS("io.jangada"),
    STANDBY("io.jangada.standby");

    /** Odd, because the parity of a seed chooses the operator of a release. */
    private static final int SEEDS_PER_SAMPLE = 11;

    /** The logging framework keeps a logger's level only while the logger is referenced. */
    @SuppressWarnings("ImmutableEnumChecker")
    private final Logger memberLog;

    Subsystem(String logger) {
        this.memberLog = Logger.getLogger(logger);
    }

    /** Returns the subsystem that this seed of a series of the mix switches on, if any. */
    public static @Nullable Subsystem sampledBy(long seed) {
        // Each runs twice in a row, with an odd and with an even seed.
        return seed % SEEDS_PER_SAMPLE == 0
                ? values()[Math.floorMod(seed / SEEDS_PER_SAMPLE / 2, values().length)]
                : null;
    }

    /** The option of {@code jangada sim} that selects it. */
    public String option() {
        return "--" + name().toLowerCase(Locale.ROOT);
    }

    /** Runs one seed, and passes its events to {@code trace} unless that is null. */
    public World.Run run(long seed, @Nullable Consumer<String> trace) {
        memberLog.setLevel(Level.OFF);
        SimRun run = new SimRun(seed);
        run.traceSink = trace;
        try {
            Path folder = Files.createTempDirectory("jangada-sim-");
            Path scratchFile = folder.resolve("full.db");
            try {
                return switch (this) {
                    case BACKUP -> run.play(() -> BackupSimulation.play(run, scratchFile));
                    case RELEASE -> run.play(() -> ReleaseOperator.play(run, scratchFile));
                    case HOSTS -> run.play(() -> HostOperator.play(run));
                    case STANDBY -> run.play(StandbyLoad.world(seed));
                };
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
        return SeedRunner.findViolation(firstSeed, seeds, seed -> valueOf(name).run(seed, null));
    }
}

package io.jangada.simtools.standby;

import io.jangada.kv.Compact;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.SimRun;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The source behind the standby's endpoints: its clients, its outages, and at most one accident.
 */
final class SimSource {
    /** What may replace the original source. */
    enum Accident {
        WIPE,
        RESTORE,
        RESTORE_WITH_BUMP,
        OTHER_CLUSTER,
        TWIN,
        COMPACTED_TWIN
    }

    private static final long OLD_LOG_INDEX = 1_000_000;

    final SimRun run;
    final Choice choice;
    final SourceQuirks quirks;
    final SourceStore original = new SourceStore(1, 5, OLD_LOG_INDEX);
    SourceStore current = original;

    /** How often the status is published later than a read shows the store. */
    final double lateStatusRate;

    private final long downloadNanosMax;
    private final long pauseNanos;
    private final double compactions;
    private final double failures;
    final List<Runnable> waitingWatches = new ArrayList<>();
    private SourceWriter writer;

    /** Rises with each restart of the source, which breaks all connections. */
    long process;

    long downUntilNanos;

    private boolean isHealed;

    /** Whether someone has cleared a standby's alarm, so that writes may have passed its fence. */
    boolean wasDisarmed;

    SimSource(SimRun run) {
        this.run = run;
        choice = run.choice("source");
        quirks = SourceQuirks.ofEtcd(choice);
        pauseNanos = choice.spread(100_000_000, 1_500_000_000);
        compactions = choice.logUniform(0.005, 0.3);
        failures = choice.logUniform(0.0005, 0.02);
        lateStatusRate = choice.happens(0.3) ? 0.3 : 0;
        downloadNanosMax = choice.happens(0.5) ? 8_000_000_000L : 1_000_000;
        writer = new SourceWriter(original::store, original::apply, choice, "");
        writer.writePermanentKey();
        for (long left = choice.spread(1, 60); left > 0; left--) {
            writer.write();
        }
        act();
    }

    boolean isReplaced() {
        return !current.equals(original);
    }

    /** Draws whether a call meets a fault. */
    boolean fails() {
        return !isHealed && choice.happens(failures);
    }

    long delayNanos() {
        return choice.spread(100_000, fails() ? 2_000_000_000 : 20_000_000);
    }

    /** Draws how long a snapshot travels, while the clients write and compact. */
    long downloadNanos() {
        return choice.between(0, downloadNanosMax);
    }

    private void act() {
        if (isHealed) {
            return;
        }
        if (choice.happens(failures)) {
            run.count("outage of the source");
            downUntilNanos = run.now() + choice.spread(10_000_000, 8_000_000_000L);
            current.term++;
            restart();
        }
        boolean takesWrites = current.fences.isEmpty();
        if (takesWrites && choice.happens(compactions / 2)) {
            // A watch that has everything else then meets the deletes of the compact revision.
            writer.apply(writer.transaction());
            writer.apply(new Compact(current.store().revision()));
            wakeWatches();
        } else if (takesWrites) {
            for (long left = choice.spread(1, 4); left > 0; left--) {
                writer.write();
                if (choice.happens(compactions)) {
                    writer.compact();
                }
            }
            wakeWatches();
        }
        run.after(choice.between(0, 2 * pauseNanos), this::act);
    }

    /**
     * Raises an alarm. A retry may arrive much later, and an operator may clear the alarm by hand.
     */
    boolean raiseFence(SourceStore data, long id) {
        if (!isHealed && choice.happens(0.2)) {
            run.after(choice.between(0, 5_000_000_000L), () -> data.fences.add(id));
        }
        if (!isHealed && choice.happens(0.25)) {
            run.after(choice.spread(1_000_000, 3_000_000_000L), () -> disarm(data));
        }
        return data.fences.add(id);
    }

    private void disarm(SourceStore data) {
        if (!isHealed && !data.fences.isEmpty()) {
            run.count("fence disarmed");
            wasDisarmed = true;
            data.fences.clear();
            writer.write();
            wakeWatches();
        }
    }

    private void restart() {
        process++;
        wakeWatches();
    }

    private void wakeWatches() {
        List<Runnable> woken = List.copyOf(waitingWatches);
        waitingWatches.clear();
        woken.forEach(Runnable::run);
    }

    /** Ends the faults, and the writes with a change that no watch carries. */
    void heal() {
        isHealed = true;
        downUntilNanos = 0;
        if (current.fences.isEmpty()) {
            writer.changePassword();
        }
    }

    void suffer(Accident accident) {
        run.count("accident: " + accident.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        boolean isTwin = accident == Accident.TWIN || accident == Accident.COMPACTED_TWIN;
        SourceStore next =
                new SourceStore(
                        accident == Accident.OTHER_CLUSTER ? 2 : 1,
                        original.term + 1,
                        isTwin ? 2 * OLD_LOG_INDEX : 0);
        if (accident == Accident.RESTORE || accident == Accident.RESTORE_WITH_BUMP) {
            int lost = (int) choice.spread(1, original.commands.size() + 1L);
            original.commands.subList(0, original.commands.size() - lost).forEach(next::apply);
        }
        current = next;
        writer = new SourceWriter(next::store, next::apply, choice, "other/");
        writer.writePermanentKey();
        boolean compacts =
                accident == Accident.RESTORE_WITH_BUMP || accident == Accident.COMPACTED_TWIN;
        if (compacts || choice.happens(0.7)) {
            while (next.store().revision() <= original.store().revision() + 1) {
                writer.write();
            }
        }
        if (compacts) {
            writer.apply(new Compact(next.store().revision()));
        }
        restart();
    }
}

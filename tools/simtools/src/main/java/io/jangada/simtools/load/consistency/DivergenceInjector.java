package io.jangada.simtools.load.consistency;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.simtools.load.ConsistencyCase;
import io.jangada.simtools.load.ViolationReporter;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/**
 * Makes stores diverge silently: some members skip a command, or apply a similar one in its place.
 * Each fault strikes a member once, so the member applies the right command if it replays the
 * entry.
 */
final class DivergenceInjector {
    /** Stands for a command that is skipped. */
    private static final Bytes SKIP = Bytes.EMPTY;

    private final Choice choice;
    private final int hosts;
    private final ConsistencyCommands commands;
    private final ViolationReporter reporter;

    /** The faults that have not struck yet, by log index and member. */
    private final TreeMap<Long, Map<ServerId, Bytes>> planned = new TreeMap<>();

    private long lastCommandIndex;
    private boolean armed;
    private boolean struck;

    DivergenceInjector(
            Choice choice, int hosts, ConsistencyCommands commands, ViolationReporter reporter) {
        this.choice = choice;
        this.hosts = hosts;
        this.commands = commands;
        this.reporter = reporter;
    }

    /** Aims a fault at the next command that no member has applied yet. */
    void arm() {
        armed = true;
    }

    /** Drops all faults that have not struck yet. */
    void stop() {
        armed = false;
        planned.clear();
    }

    boolean hasStruck() {
        return struck;
    }

    /** The index of the last client command that any member has applied. */
    long lastCommandIndex() {
        return lastCommandIndex;
    }

    /** Returns the command that {@code member} applies for this entry, or null if it skips it. */
    @Nullable Bytes commandFor(ServerId member, long index, Bytes entry) {
        if (armed && index > lastCommandIndex) {
            armed = false;
            planned.put(index, plan(entry));
        }
        lastCommandIndex = Math.max(lastCommandIndex, index);
        Map<ServerId, Bytes> victims = planned.get(index);
        Bytes replacement = victims == null ? null : victims.remove(member);
        if (replacement == null) {
            return ConsistencyCommands.command(entry);
        }
        struck = true;
        boolean skipped = replacement.equals(SKIP);
        reporter.count(skipped ? ConsistencyCase.COMMAND_SKIPPED : ConsistencyCase.COMMAND_CHANGED);
        return skipped ? null : replacement;
    }

    /** Mostly one victim; otherwise about half of the hosts, with one fault or one each. */
    private Map<ServerId, Bytes> plan(Bytes entry) {
        Map<ServerId, Bytes> victims = new TreeMap<>();
        Bytes shared = replacement(entry);
        victims.put(new ServerId(1L + choice.below(hosts)), shared);
        if (choice.happens(0.25)) {
            boolean alike = choice.happens(0.6);
            for (long id = 1; id <= hosts; id++) {
                if (choice.happens(0.4)) {
                    victims.put(new ServerId(id), alike ? shared : replacement(entry));
                }
            }
        }
        return victims;
    }

    private Bytes replacement(Bytes entry) {
        return choice.happens(0.3) ? SKIP : commands.similarCommand(entry);
    }
}

package io.jangada.simtools.nemesis;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;
import io.jangada.sim.internal.world.Witness;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records which member led at which time, and whether a leader served after the leader of a later
 * term had.
 */
final class LeaderTimeline implements Witness {
    /**
     * The period in which a member led one term; {@code until} is {@link Long#MAX_VALUE} while it
     * lasts.
     */
    record Tenure(ServerId leader, long term, long from, long until) {
        boolean contains(long moment) {
            return from <= moment && moment < until;
        }
    }

    private final List<Tenure> ended = new ArrayList<>();
    private final TreeMap<ServerId, Tenure> leading = new TreeMap<>();

    /** The highest term of any member, by the time at which it was reached. */
    private final TreeMap<Long, Long> terms = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    private long now;
    private long servedTerm;
    private long servedLate;

    @Override
    public void stepping(ServerId id, long moment, Raft raft, Input input) {
        now = moment;
    }

    @Override
    public void stepped(ServerId id, Raft raft, Input input, List<Output> outputs) {
        for (Output output : outputs) {
            switch (output) {
                case Output.Changed(var role, var term, var leader) -> onRoleChange(id, role, term);
                case Output.Commit ignored -> onServe(id);
                case Output.ReadReady ignored -> onServe(id);
                case Output.Send(var to, var message) -> {
                    if (message instanceof Message.ReadIndexReply) {
                        onServe(id);
                    }
                }
                default -> {}
            }
        }
    }

    private void onRoleChange(ServerId id, Standing role, long term) {
        if (term > terms.lastEntry().getValue()) {
            terms.put(now, term);
        }
        Tenure tenure = leading.get(id);
        if (tenure != null && (role != Standing.LEADER || tenure.term != term)) {
            end(id);
        }
        if (role == Standing.LEADER) {
            leading.putIfAbsent(id, new Tenure(id, term, now, Long.MAX_VALUE));
        }
    }

    private void onServe(ServerId id) {
        Tenure tenure = leading.get(id);
        if (tenure != null) {
            servedLate += tenure.term < servedTerm ? 1 : 0;
            servedTerm = Math.max(servedTerm, tenure.term);
        }
    }

    private void end(ServerId id) {
        Tenure tenure = leading.remove(id);
        if (tenure != null) {
            ended.add(new Tenure(id, tenure.term, tenure.from, now));
        }
    }

    @Override
    public void crashed(ServerId id, long moment) {
        now = moment;
        end(id);
    }

    /** Returns all tenures, ordered by their start. */
    List<Tenure> all() {
        List<Tenure> all = new ArrayList<>(ended);
        all.addAll(leading.values());
        all.sort((one, other) -> Long.compare(one.from, other.from));
        return all;
    }

    /** Returns the tenure with the highest term at {@code moment}, or null. */
    @Nullable Tenure at(long moment) {
        return all().stream()
                .filter(tenure -> tenure.contains(moment))
                .max(Comparator.comparingLong(Tenure::term))
                .orElse(null);
    }

    /**
     * Returns the first tenure of a higher term than {@code tenure} that began at or after {@code
     * moment}, or null.
     */
    @Nullable Tenure after(Tenure tenure, long moment) {
        return all().stream()
                .filter(next -> next.from >= moment && next.term > tenure.term)
                .findFirst()
                .orElse(null);
    }

    /** Returns the highest term that any member had seen by {@code moment}. */
    long termAt(long moment) {
        return terms.floorEntry(moment).getValue();
    }

    /**
     * Returns how often a leader committed or confirmed a read after the leader of a later term had
     * done so.
     */
    long servedLate() {
        return servedLate;
    }
}

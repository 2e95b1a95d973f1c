package io.jangada.sim.internal.cluster;

import io.jangada.node.internal.member.Member;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.disk.StoredRecord;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Damages fsynced log records on every host, running or not, but never the last intact copy of a
 * committed entry. The hosts do not count as corrupted, so none may stop or refuse to start.
 */
public final class LogDamageInjector<R> implements Extension {
    static final String DAMAGED = "log records damaged";
    static final String REPAIRED = "entries repaired since the last start";

    private static final long SECOND = 1_000_000_000L;

    /** Half of the damage hits one of this many newest records, which a lagging peer needs. */
    private static final int RECENT_RECORDS = 8;

    private final SimWorld<R> world;
    private final Choice choice;
    private final ScrubPolicy scrubPolicy;
    private final long intervalMaxNanos;

    /** By host: the indexes that were ever damaged there, repaired or not. */
    private final List<TreeSet<Long>> damaged = new ArrayList<>();

    public LogDamageInjector(SimWorld<R> world) {
        this.world = world;
        this.choice = world.choice("log damage");
        this.scrubPolicy =
                new ScrubPolicy(Duration.ofNanos(choice.between(SECOND, 5 * SECOND)), 64 << 20);
        this.intervalMaxNanos = choice.spread(SECOND, 8 * SECOND);
        world.hosts().forEach(host -> damaged.add(new TreeSet<>()));
    }

    @Override
    public void begin() {

        // A change could remove the member that has the last intact copy.
        if (!world.setup().changes() && world.hosts().size() > 1) {
            world.repeatDuringFaults(choice, intervalMaxNanos, this::damageSomeHosts);
        }
    }

    long scrubIntervalNanos() {
        return scrubPolicy.interval().toNanos();
    }

    /** Whether the host has unrepaired damage, and had some beyond the committed log. */
    boolean hasUncommittedDamage(ServerId id) {
        SimHost<R> host = world.host(id);
        Member<R> member = host.member();
        return member != null
                && member.metrics().damagedEntries() > 0
                && damaged.get(host.number).higher(world.oracle().committed()) != null;
    }

    /** Any host may hold the only intact copy of an entry. */
    @Override
    public boolean needsAllHosts() {
        return true;
    }

    @Override
    public void onStarted(SimHost<?> host, Member<?> member) {
        member.setScrubPolicy(scrubPolicy);
    }

    private void damageSomeHosts() {
        boolean restart = choice.happens(0.2);
        for (SimHost<R> host : world.hosts()) {
            if (!host.corrupted && choice.happens(0.7) && damage(host) && restart && host.isUp()) {
                host.crashAndRestart(false, choice.between(1, world.electionTimeout()));
            }
        }
    }

    private boolean damage(SimHost<R> host) {
        List<StoredRecord> all = StoredRecord.readAll(host.disk.worst());
        // Recovery cannot tell damage to the last batch from a torn write.
        long proven = all.stream().mapToLong(StoredRecord::durableOrdinal).max().orElse(0);
        List<StoredRecord> candidates =
                all.stream()
                        .filter(record ->
                                record.ordinal() <= proven && host.disk.has(record.file()))
                        .toList();
        if (candidates.isEmpty()) {
            return false;
        }
        int count = candidates.size();
        StoredRecord target =
                candidates.get(
                        count
                                - 1
                                - choice.below(
                                        choice.happens(0.5)
                                                ? Math.min(count, RECENT_RECORDS)
                                                : count));
        if (target.offset() + target.bytes() > host.disk.contents(target.file()).length) {
            return false; // A start has cut the record off, and has not fsynced that.
        }
        boolean wholeBlock = choice.happens(0.5);
        List<StoredRecord> hit =
                wholeBlock
                        ? all.stream().filter(target::hasInFirstBlock).toList()
                        : List.of(target);
        if (!hit.stream()
                .allMatch(record -> record.ordinal() <= proven && isExpendable(host, record))) {
            return false;
        }
        if (!wholeBlock) {
            target.damage(host.disk, choice);
        } else if (choice.happens(0.5)) {
            host.disk.zero(target.file(), target.firstBlock(), StoredRecord.BLOCK_BYTES);
        } else {
            host.disk.unreadable(target.file(), target.offset());
        }
        hit.stream()
                .filter(StoredRecord::isEntry)
                .forEach(record -> damaged.get(host.number).add(record.index()));
        world.trace("!", host.id, "has damage in", hit);
        world.coverage().count(DAMAGED, hit.size());
        return true;
    }

    private boolean isExpendable(SimHost<R> host, StoredRecord record) {
        if (!record.isEntry()) {
            return true;
        }
        long index = record.index();
        List<SimHost<R>> others = world.peers(host);
        if (index > world.oracle().committed()) {
            // Another member has this entry, or the others are a quorum that proves it uncommitted.
            return others.size() >= 2
                    && others.stream()
                            .allMatch(other -> !other.corrupted && isIntact(other, index));
        }
        // The scene's own faults may corrupt the disks of the first minority.
        int minority = others.size() / 2;
        return others.stream()
                .anyMatch(other ->
                        other.number >= minority
                                && isIntact(other, index)
                                && world.oracle().hasDurably(other.id, index));
    }

    private boolean isIntact(SimHost<R> host, long index) {
        return !damaged.get(host.number).contains(index);
    }
}

package io.jangada.database.consistency;

import io.jangada.database.Commands;
import io.jangada.database.Database;
import io.jangada.kv.Command;
import io.jangada.kv.Key;
import io.jangada.kv.Put;
import io.jangada.kv.Value;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A checker with a real store, in a host that records what the checker asks of it. */
final class CheckedMember implements CheckHost {
    static final ServerId SELF = new ServerId(1);

    final Database database = new Database();
    final List<CheckCommand> proposals = new ArrayList<>();
    final List<CheckResult> rebuilds = new ArrayList<>();
    int skippedStartChecks;
    final ConsistencyChecker checker;

    Members members = Members.of(SELF, new ServerId(2), new ServerId(3));
    boolean leader;
    boolean caughtUp = true;
    boolean canRebuild = true;
    long savedAlarm;
    long lastIndex;

    private long nowNanos;

    CheckedMember(CheckPolicy policy, long savedAlarm) {
        this.savedAlarm = savedAlarm;
        this.checker = new ConsistencyChecker(SELF, policy, savedAlarm, nowNanos);
    }

    void put(String key, String value) {
        write(Put.of(Key.of(key), Value.of(value)));
    }

    void write(Command command) {
        database.applyWithoutResult(++lastIndex, Commands.encode(command, Long.MAX_VALUE));
    }

    /** Applies {@code command} as the next log entry, without a turn, and returns its index. */
    long apply(CheckCommand command) {
        checker.apply(++lastIndex, command.encode(), database::snapshot);
        return lastIndex;
    }

    /** Applies an urgent request, and returns the report that the member proposes for it. */
    CheckCommand.Report check() {
        long index = apply(new CheckCommand.Request(true));
        settle();
        return reports().stream().filter(r -> r.checkIndex() == index).findAny().orElseThrow();
    }

    /** Applies a report of {@code hash} from each of {@code peers}. */
    void receive(long checkIndex, StateHash hash, long... peers) {
        for (long peer : peers) {
            apply(new CheckCommand.Report(checkIndex, new ServerId(peer), hash));
        }
        settle();
    }

    void advance(Duration time) {
        nowNanos += time.toNanos();
        settle();
    }

    /** Gives the checker turns until it has to wait. */
    void settle() {
        while (checker.doWork(this, nowNanos) == 0) {}
    }

    List<CheckCommand.Report> reports() {
        return proposed(CheckCommand.Report.class);
    }

    List<CheckCommand.Request> requests() {
        return proposed(CheckCommand.Request.class);
    }

    private <T> List<T> proposed(Class<T> type) {
        return proposals.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Override
    public Members members() {
        return members;
    }

    @Override
    public boolean isLeader() {
        return leader;
    }

    @Override
    public boolean hasCaughtUp() {
        return caughtUp;
    }

    @Override
    public long compactRevision() {
        return database.store().compactRevision();
    }

    @Override
    public void propose(Bytes command) {
        proposals.add(CheckCommand.decode(command));
    }

    @Override
    public void saveAlarm(long checkIndex) {
        savedAlarm = checkIndex;
    }

    @Override
    public boolean tryRebuild(CheckResult result) {
        return canRebuild && rebuilds.add(result);
    }

    @Override
    public void startCheckSkipped() {
        skippedStartChecks++;
    }
}

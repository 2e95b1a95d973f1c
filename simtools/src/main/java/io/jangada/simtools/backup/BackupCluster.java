package io.jangada.simtools.backup;

import io.jangada.backup.archive.BackupUploader;
import io.jangada.backup.archive.Downloads;
import io.jangada.backup.archive.Moment;
import io.jangada.backup.archive.Replay;
import io.jangada.backup.archive.RestorePoint;
import io.jangada.backup.archive.Timeline;
import io.jangada.database.Commands;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Put;
import io.jangada.kv.Span;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Members that back one {@link CommittedLog} up, on one thread and in steps of a second. */
final class BackupCluster {
    private static final long START_MILLIS = 1_900_000_000_000L;

    record Restored(Moment moment, String hash, int matchedHashes) {}

    final MemoryTarget target;
    final BackupUploader.Schedule schedule;
    final long spoolBytes;
    final Choice choice;
    final List<BackupMember> members = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    Downloads downloads;
    CommittedLog log = new CommittedLog(0xfeedface12345678L);
    @Nullable BackupMember leader;
    long chargedBytes;
    int openSnapshots;

    private long elapsedMillis;

    /** Starts three members, of which the first leads. */
    BackupCluster(
            Path scratchFile,
            MemoryTarget target,
            BackupUploader.Schedule schedule,
            long spoolBytes,
            Choice choice) {
        this.downloads = new Downloads(scratchFile, Runnable::run, line -> {});
        this.target = target;
        this.schedule = schedule;
        this.spoolBytes = spoolBytes;
        this.choice = choice;
        while (members.size() < 3) {
            addMember(0);
        }
        elect(members.getFirst());
    }

    /** Adds a member whose store begins with the entries up to {@code snapshotIndex}. */
    BackupMember addMember(long snapshotIndex) {
        members.add(new BackupMember(this, snapshotIndex));
        return members.getLast();
    }

    /** The true time. */
    Instant now() {
        return Instant.ofEpochMilli(START_MILLIS + elapsedMillis);
    }

    long nanos() {
        return elapsedMillis * 1_000_000;
    }

    long revision() {
        return log.database.store().revision();
    }

    private void commit(Bytes command) {
        if (leader != null) {
            log.append(command, now().toEpochMilli());
            members.forEach(BackupMember::catchUp);
        }
    }

    void put(String key, String value) {
        commit(encode(Put.of(Key.of(key), Value.of(value))));
    }

    private static Bytes encode(Command command) {
        return Commands.encode(command, 1 << 30);
    }

    /** Commits a command of any kind. Some are refused, which a replay must repeat. */
    void commitRandom() {
        Key key = Key.of("k" + choice.below(12));
        long lease = choice.below(4);
        Value value = Value.of("v".repeat(choice.below(200)));
        commit(
                switch (choice.below(12)) {
                    case 0 -> encode(DeleteRange.of(Span.from(key)));
                    case 1 -> encode(new Compact(revision() - choice.below(3)));
                    case 2 -> encode(new LeaseGrant(1 + lease, 60));
                    case 3 -> Commands.encode(new AuthCommand.AddRole("r" + lease));
                    case 4 -> Commands.encode(new AuthCommand.AddUser("u" + lease, "hash"));
                    case 5 -> Commands.encode(new AuthCommand.DeleteUser("u" + lease));
                    case 6 -> Bytes.EMPTY;
                    default -> encode(new Put(key, value, lease, false, false, false));
                });
    }

    void elect(BackupMember member) {
        leader = member;
        member.isIsolated = false;
        commit(Bytes.EMPTY);
    }

    /** Gives each running member its turns in each second, and runs their jobs. */
    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            tick();
            members.forEach(BackupMember::runJobs);
        }
    }

    /** A second in which no job ends. */
    void tick() {
        elapsedMillis += 1000;
        members.forEach(BackupMember::turn);
    }

    void skip(Duration time) {
        elapsedMillis += time.toMillis();
    }

    Restored replay(Timeline timeline, RestorePoint point) throws IOException {
        try (DurableDatabase restored = new DurableDatabase(new MemoryEngineDirectory(), 1 << 20)) {
            restored.open();
            Replay.Result result =
                    new Replay(timeline, point, restored, warnings::add).run(downloads);
            try (StoreImage store = result.snapshot()) {
                return new Restored(result.moment(), CommittedLog.hash(store), result.hashes());
            }
        }
    }
}

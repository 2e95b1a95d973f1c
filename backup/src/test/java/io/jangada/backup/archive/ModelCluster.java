package io.jangada.backup.archive;

import io.jangada.backup.StoreBackupHeader;
import io.jangada.database.Commands;
import io.jangada.database.Database;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.embedded.internal.backup.BackupWriter;
import io.jangada.embedded.internal.backup.Sha256;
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

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Random;

/**
 * Three members' spools and uploaders on one thread and a manual clock. One database stands for the
 * replicated log, and gives the state that each moment must have.
 */
final class ModelCluster implements AutoCloseable {
    static final long CLUSTER_ID = 0xfeedface12345678L;
    private static final long START_MILLIS = 1_900_000_000_000L;

    /**
     * @param command empty for an entry of the node's own
     */
    record Entry(Moment moment, Bytes command, String hash) {}

    final List<Entry> log = new ArrayList<>();
    final List<Member> members = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    @Nullable Member leader;
    long chargedBytes;
    int openSnapshots;

    private final Database database = new Database();
    private final Path folder;
    private final MemoryTarget target;
    private final BackupUploader.Schedule schedule;
    private final long spoolBytes;
    private final Random random;
    private long elapsedMillis;

    ModelCluster(
            Path folder,
            MemoryTarget target,
            BackupUploader.Schedule schedule,
            long spoolBytes,
            long seed) {
        this.folder = folder;
        this.target = target;
        this.schedule = schedule;
        this.spoolBytes = spoolBytes;
        this.random = new Random(seed);
        database.clusterVersionRaised(2);
        append(Bytes.EMPTY);
        while (members.size() < 3) {
            members.add(new Member(random.nextLong()));
        }
        elect(members.getFirst());
    }

    Instant now() {
        return Instant.ofEpochMilli(START_MILLIS + elapsedMillis);
    }

    long revision() {
        return database.store().revision();
    }

    private void append(Bytes command) {
        long index = log.size();
        if (!command.isEmpty()) {
            database.applyWithoutResult(index, command);
        }
        try (StoreImage snapshot = database.snapshot()) {
            log.add(
                    new Entry(
                            new Moment(index, revision(), now().toEpochMilli()),
                            command,
                            hash(snapshot)));
        }
    }

    private static String hash(StoreImage snapshot) {
        MessageDigest digest = Sha256.newDigest();
        for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
            digest.update(piece.buffer());
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    void commit(Bytes command) {
        append(command);
        members.stream().filter(member -> member.isUp).forEach(Member::catchUp);
    }

    void put(String key, String value) {
        commit(encode(Put.of(Key.of(key), Value.of(value))));
    }

    private static Bytes encode(Command command) {
        return Commands.encode(command, 1 << 30);
    }

    /** Commits a command of any kind. Some are refused, which a replay must repeat. */
    void commitRandom() {
        Key key = Key.of("k" + random.nextInt(12));
        long lease = random.nextInt(4);
        Value value = Value.of("v".repeat(random.nextInt(200)));
        commit(
                switch (random.nextInt(12)) {
                    case 0 -> encode(DeleteRange.of(Span.from(key)));
                    case 1 -> encode(new Compact(revision() - random.nextInt(3)));
                    case 2 -> encode(new LeaseGrant(1 + lease, 60));
                    case 3 -> Commands.encode(new AuthCommand.AddRole("r" + lease));
                    case 4 -> Commands.encode(new AuthCommand.AddUser("u" + lease, "hash"));
                    case 5 -> Commands.encode(new AuthCommand.DeleteUser("u" + lease));
                    case 6 -> Bytes.EMPTY;
                    default -> encode(new Put(key, value, lease, false, false, false));
                });
    }

    void elect(@Nullable Member member) {
        leader = member;
        if (member != null) {
            commit(Bytes.EMPTY);
        }
    }

    /** Gives each running member its turns in each second, and runs their jobs. */
    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            tick();
            members.forEach(Member::runJobs);
        }
    }

    void tick() {
        elapsedMillis += 1000;
        for (Member member : members) {
            if (member.isUp && leader != null) {
                member.catchUp();
            }
            while (member.isUp && member.uploader.turn()) {}
        }
    }

    void skip(Duration time) {
        elapsedMillis += time.toMillis();
    }

    /** Returns the hash of the store that {@code timeline} gives for {@code point}. */
    String restore(Timeline timeline, RestorePoint point) throws IOException {
        try (DurableDatabase restored = new DurableDatabase(new MemoryEngineDirectory(), 1 << 20)) {
            restored.open();
            Replay replay = new Replay(timeline, point, restored, warnings::add);
            try (StoreImage snapshot = replay.run(folder.resolve("scratch")).snapshot()) {
                return hash(snapshot);
            }
        }
    }

    String hashAt(RestorePoint point) {
        return log.stream()
                .filter(entry -> point.includes(entry.moment()))
                .toList()
                .getLast()
                .hash();
    }

    @Override
    public void close() {
        members.forEach(member -> member.spool.close());
    }

    final class Member implements BackupSource {
        final Queue<Runnable> jobs = new ArrayDeque<>();
        private final long incarnation;
        private final Path directory;
        boolean isUp = true;
        ChangeSpool spool;
        BackupUploader uploader;
        private int applied;

        Member(long incarnation) {
            this.incarnation = incarnation;
            this.directory = folder.resolve("spool" + members.size());
            this.spool = openSpool();
            this.uploader = newUploader();
        }

        private ChangeSpool openSpool() {
            return new ChangeSpool(
                    directory, CLUSTER_ID, spoolBytes, applied, ModelCluster.this::now);
        }

        private BackupUploader newUploader() {
            return new BackupUploader(
                    target,
                    this,
                    spool,
                    schedule,
                    new BackupUploader.Environment(
                            () -> elapsedMillis * 1_000_000,
                            ModelCluster.this::now,
                            random::nextInt,
                            jobs::add));
        }

        void runJobs() {
            while (isUp && !jobs.isEmpty()) {
                jobs.remove().run();
            }
        }

        void catchUp() {
            while (applied < log.size() - 1) {
                Entry entry = log.get(++applied);
                if (!entry.command().isEmpty()) {
                    spool.append(applied, entry.moment().revision(), entry.command());
                }
            }
            spool.commit(applied, revision());
            spool.onCaughtUpTo(now().toEpochMilli());
        }

        void kill() {
            isUp = false;
            jobs.clear();
            spool.close();
            leader = equals(leader) ? null : leader;
        }

        /** Restarts with a store that lacks the last {@code replayed} entries. */
        void restart(int replayed) {
            applied = Math.max(0, applied - replayed);
            spool = openSpool();
            uploader = newUploader();
            isUp = true;
        }

        void loseSpool() {
            ChangeSpool.delete(directory);
        }

        void installSnapshot() {
            spool.interrupt();
            applied = log.size() - 1;
            catchUp();
        }

        @Override
        public long clusterId() {
            return CLUSTER_ID;
        }

        @Override
        public long incarnation() {
            return incarnation;
        }

        @Override
        public boolean isMemberIncarnation(long other) {
            return members.stream().anyMatch(member -> member.incarnation == other);
        }

        @Override
        public boolean isLeader() {
            return equals(leader);
        }

        @Override
        public boolean knowsLeader() {
            return leader != null;
        }

        @Override
        public void awaitCommitted() {
            catchUp();
        }

        @Override
        public Charge charge(long bytes) {
            chargedBytes += bytes;
            return () -> chargedBytes -= bytes;
        }

        @Override
        public Snapshot takeSnapshot() throws IOException {
            catchUp();
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            try (StoreImage image = database.snapshot()) {
                long bytes = 0;
                for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                    bytes += piece.size();
                }
                var header =
                        new StoreBackupHeader(
                                CLUSTER_ID,
                                image.revision(),
                                image.compactRevision(),
                                image.keys(),
                                bytes,
                                applied,
                                "3.6.0",
                                2);
                BackupWriter.write(header, image.reopen(), file);
            }
            return new EncodedSnapshot(log.getLast().moment(), file.toByteArray());
        }
    }

    private final class EncodedSnapshot implements BackupSource.Snapshot {
        private final Moment moment;
        private final byte[] file;
        private boolean closed;

        EncodedSnapshot(Moment moment, byte[] file) {
            this.moment = moment;
            this.file = file;
            openSnapshots++;
        }

        @Override
        public long index() {
            return moment.index();
        }

        @Override
        public long revision() {
            return moment.revision();
        }

        @Override
        public long measure() {
            return file.length;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            if (closed) {
                throw new IOException("the snapshot is closed");
            }
            out.write(file);
        }

        @Override
        public void close() {
            openSnapshots -= closed ? 0 : 1;
            closed = true;
        }
    }
}

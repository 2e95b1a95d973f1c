package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The file in which one process says what it does in a timeline. Only that process replaces it.
 *
 * @param writer the random ID of the process
 * @param generation orders the claims of leaders; 0 if the process does not ask for the timeline
 * @param term the Raft term in which it claimed the timeline, or else the last that it has seen
 * @param upload what it has written last, or is about to write
 * @param saved when the timeline last had everything that it had applied as the leader
 */
record WriterClaim(
        long writer, long generation, long term, State state, AnnouncedUpload upload, Saved saved) {
    static final String FOLDER = "writers/";
    static final Comparator<WriterClaim> ORDER =
            Comparator.comparingLong(WriterClaim::generation)
                    .thenComparingLong(WriterClaim::term)
                    .thenComparingLong(WriterClaim::writer);

    private static final int CLAIMS_MAX = 1024;
    private static final int BODY_BYTES = 9 * Long.BYTES + 1;

    /** Stored by their position. */
    enum State {
        /** The leader writes nothing yet, because the previous one may still be alive. */
        WAITING,
        OPEN,
        /** The next leader need not wait for this process. */
        CLOSED
    }

    record Saved(long index, long timeMillis) {
        static final Saved NEVER = new Saved(0, 0);
    }

    static WriterClaim ofNonLeader(long writer, long term, AnnouncedUpload upload) {
        return new WriterClaim(writer, 0, term, State.CLOSED, upload, Saved.NEVER);
    }

    WriterClaim withState(State next) {
        return new WriterClaim(writer, generation, term, next, upload, saved);
    }

    WriterClaim withUpload(AnnouncedUpload next) {
        return new WriterClaim(writer, generation, term, state, next, saved);
    }

    WriterClaim withSaved(Saved next) {
        return new WriterClaim(writer, generation, term, state, upload, next);
    }

    boolean isAfter(WriterClaim other) {
        return ORDER.compare(this, other) > 0;
    }

    static String name(long writer) {
        return "%016x".formatted(writer);
    }

    /** Returns the names in the folder of claims. */
    static List<String> list(Timeline timeline) throws IOException {
        List<String> names = new ArrayList<>();
        timeline.list(FOLDER, name -> names.size() > CLAIMS_MAX ? null : name, names::add);
        if (names.size() > CLAIMS_MAX) {
            throw new IOException(
                    "%s has more than %d files; allow the members to delete them"
                            .formatted(timeline.locate(FOLDER), CLAIMS_MAX));
        }
        return names;
    }

    /** Returns the intact claims among {@code names}, oldest first. */
    static List<WriterClaim> readAll(Timeline timeline, List<String> names) throws IOException {
        List<WriterClaim> claims = new ArrayList<>();
        for (String name : names) {
            WriterClaim claim = name.matches("\\p{XDigit}{16}") ? read(timeline, name) : null;
            if (claim != null) {
                claims.add(claim);
            }
        }
        claims.sort(ORDER);
        return claims;
    }

    private static @Nullable WriterClaim read(Timeline timeline, String name) throws IOException {
        try (InputStream in = timeline.read(FOLDER + name)) {
            ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(BODY_BYTES + Integer.BYTES));
            if (bytes.remaining() < BODY_BYTES + Integer.BYTES
                    || bytes.getInt(BODY_BYTES) != checksum(bytes)) {
                return null;
            }
            return new WriterClaim(
                    bytes.getLong(),
                    bytes.getLong(),
                    bytes.getLong(),
                    State.values()[bytes.get()],
                    new AnnouncedUpload(
                            bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()),
                    new Saved(bytes.getLong(), bytes.getLong()));
        } catch (NoSuchFileException | DamagedFileException _) {
            return null; // A writer that is alive replaces it before its next upload.
        }
    }

    @SuppressWarnings("EnumOrdinal")
    void write(Timeline timeline) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BODY_BYTES + Integer.BYTES);
        bytes.putLong(writer).putLong(generation).putLong(term).put((byte) state.ordinal());
        bytes.putLong(upload.afterIndex()).putLong(upload.index());
        bytes.putLong(upload.revision()).putLong(upload.checksum());
        bytes.putLong(saved.index()).putLong(saved.timeMillis());
        timeline.write(FOLDER + name(writer), bytes.putInt(checksum(bytes)).array());
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, BODY_BYTES));
        return (int) crc.getValue();
    }
}

package io.jangada.cli.revert;

import com.google.protobuf.ByteString;

import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The keys that were deleted between two revisions. A comparison cannot tell a key that was created
 * and deleted again from one that never existed, but a watch can. This holds a 64-bit hash of each
 * key; a collision skips a key, and never overwrites one.
 */
final class DeletedKeys {
    private static final int KEYS_MAX = 1 << 22;

    /** etcd 3.4 answers a progress request even while it still owes events, so this waits first. */
    private static final Duration QUIET = Duration.ofMillis(500);

    private static final int PROGRESS_REQUESTS_MAX = 60;

    private long[] hashes = new long[16];
    private int size;

    private DeletedKeys() {}

    /** Reads the deletions after {@code base}, at least up to {@code until}. */
    static DeletedKeys between(Client client, List<Range> ranges, long base, long until)
            throws InterruptedException {
        DeletedKeys deleted = new DeletedKeys();
        for (Range range : until > base ? ranges : List.<Range>of()) {
            try (Watcher watcher = client.watch(Watch.of(range).from(base + 1).withProgress())) {
                deleted.read(watcher, until);
            } catch (CallException.Compacted compacted) {
                throw new CommandException(
                        ("the changes since revision %d were compacted while revert was running,"
                                        + " and nothing was changed; preview the difference again")
                                .formatted(base));
            }
        }
        Arrays.sort(deleted.hashes, 0, deleted.size);
        return deleted;
    }

    private void read(Watcher watcher, long until) throws InterruptedException {
        long reached = 0;
        int unanswered = 0;
        while (reached < until) {
            Watch.Events next = watcher.next(QUIET);
            if (next == null) {
                if (++unanswered > PROGRESS_REQUESTS_MAX) {
                    throw new CommandException(
                            "the server does not report the changes since the base revision, and"
                                    + " nothing was changed");
                }
                watcher.requestProgress();
            } else if (next.events().isEmpty()) {
                reached = next.header().revision();
            } else {
                unanswered = 0;
                reached = next.events().getLast().kv().modRevision();
                next.events().stream()
                        .filter(event -> event.kind() == Watch.Kind.DELETE)
                        .forEach(event -> add(event.kv().key()));
            }
        }
    }

    private void add(ByteString key) {
        if (size == KEYS_MAX) {
            throw new CommandException(
                    ("over %d keys were deleted since the base revision, and nothing was changed;"
                                    + " preview the difference again")
                            .formatted(KEYS_MAX));
        }
        if (size == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * size);
        }
        hashes[size++] = hash(key);
    }

    boolean contains(ByteString key) {
        return Arrays.binarySearch(hashes, 0, size, hash(key)) >= 0;
    }

    private static long hash(ByteString key) {
        CRC32C checksum = new CRC32C();
        checksum.update(key.asReadOnlyByteBuffer());
        return (checksum.getValue() << Integer.SIZE) | Integer.toUnsignedLong(key.hashCode());
    }
}

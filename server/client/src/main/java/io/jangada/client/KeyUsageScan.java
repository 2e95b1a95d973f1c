package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.jangadapb.KeyListRequest;
import io.jangada.api.jangadapb.KeyUsageEntry;
import io.jangada.api.jangadapb.KeyUsageRequest;
import io.jangada.api.jangadapb.KeyUsageResponse;
import io.jangada.api.jangadapb.KeysGrpc;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Adds up the steps of one {@link Client#usage}, and keeps only the largest entries. */
final class KeyUsageScan {
    private static final Comparator<KeyUsageEntry> LARGEST_FIRST =
            Comparator.<KeyUsageEntry>comparingLong(
                            entry -> -entry.getLiveBytes() - entry.getHistoryBytes())
                    .thenComparing(
                            KeyUsageEntry::getName, ByteString.unsignedLexicographicalComparator());

    private final Client client;
    private final KeyListRequest level;
    private final PriorityQueue<KeyUsageEntry> largest =
            new PriorityQueue<>(LARGEST_FIRST.reversed());
    private long omitted;

    /** The last entry, which the next step may continue. */
    private @Nullable KeyUsageEntry open;

    KeyUsageScan(Client client, KeyLevel level) {
        this.client = client;
        this.level = level.toProto(client.kvMapper);
    }

    KeyUsage run(LongConsumer progress) throws InterruptedException {
        var request =
                KeyUsageRequest.newBuilder()
                        .setPrefix(level.getPrefix())
                        .setDelimiter(level.getDelimiter())
                        .setStart(level.getStart())
                        .setRevision(level.getRevision())
                        .setSerializable(level.getSerializable());
        var total = KeyUsageEntry.newBuilder().setName(level.getPrefix()).setFolder(true).build();
        KeyUsageResponse step;
        do {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            step =
                    client.call(
                            UnaryRpc.idempotent(KeysGrpc.getUsageMethod()),
                            request.build(),
                            Function.identity());
            for (KeyUsageEntry entry : step.getEntriesList()) {
                total = sum(total, entry);
                if (open != null && open.getName().equals(entry.getName())) {
                    open = sum(open, entry);
                } else {
                    rankOpenEntry();
                    open = entry;
                }
            }
            progress.accept(total.getLiveBytes() + total.getHistoryBytes());
            request.setRevision(step.getRevision())
                    .setStart(step.getNext())
                    .setStartRevision(step.getNextRevision());
        } while (!step.getNext().isEmpty());
        rankOpenEntry();
        return new KeyUsage(
                step,
                largest.stream().sorted(LARGEST_FIRST).map(this::fromProto).toList(),
                fromProto(total),
                omitted);
    }

    private void rankOpenEntry() {
        if (open != null) {
            largest.add(open);
        }
        if (largest.size() > level.getLimit()) {
            largest.remove();
            omitted++;
        }
    }

    private KeyUsage.Entry fromProto(KeyUsageEntry entry) {
        return new KeyUsage.Entry(entry, client.kvMapper);
    }

    private static KeyUsageEntry sum(KeyUsageEntry entry, KeyUsageEntry more) {
        return entry.toBuilder()
                .setKeys(entry.getKeys() + more.getKeys())
                .setLiveBytes(entry.getLiveBytes() + more.getLiveBytes())
                .setHistoryBytes(entry.getHistoryBytes() + more.getHistoryBytes())
                .build();
    }
}

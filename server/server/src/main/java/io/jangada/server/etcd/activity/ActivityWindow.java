package io.jangada.server.etcd.activity;

import com.google.protobuf.ByteString;

import io.jangada.api.jangadapb.TopEntry;
import io.jangada.api.jangadapb.TopRequest.Order;
import io.jangada.api.jangadapb.TopResponse;
import io.jangada.kv.KeyRange;

import java.util.List;
import java.util.stream.Stream;

/** What clients did in one period. Thread-safe. */
final class ActivityWindow {
    /** One table for each depth, so that every reader can choose its own. */
    private final List<ActivityTable<ByteString>> prefixes =
            Stream.generate(ActivityTable<ByteString>::new).limit(KeyPrefixes.DEPTH_MAX).toList();

    private final ActivityTable<ClientName> clients = new ActivityTable<>();
    private final ActivityTable<WatchedRange> watchers = new ActivityTable<>();

    /** Stands for all of one client's watchers of a range. */
    private record WatchedRange(ClientName client, ByteString key, ByteString end) {
        TopEntry.Builder toEntry() {
            return client.toEntry().setKey(key).setRangeEnd(end);
        }
    }

    synchronized void addClient(ClientName client, int requests, long bytes) {
        clients.add(client, requests, bytes);
    }

    /** Counts the requests for each of the prefixes, and divides the bytes among them. */
    void addPrefixes(List<ByteString> deepest, int requests, long bytes) {
        for (int depth = 1; depth <= KeyPrefixes.DEPTH_MAX && !deepest.isEmpty(); depth++) {
            addAtDepth(depth, shorten(deepest, depth), requests, bytes);
        }
    }

    private static List<ByteString> shorten(List<ByteString> prefixes, int depth) {
        return prefixes.size() == 1
                ? List.of(KeyPrefixes.prefix(prefixes.getFirst(), depth))
                : prefixes.stream().map(key -> KeyPrefixes.prefix(key, depth)).distinct().toList();
    }

    private synchronized void addAtDepth(
            int depth, List<ByteString> distinct, int requests, long bytes) {
        long remainder = bytes % distinct.size();
        for (ByteString prefix : distinct) {
            prefixes.get(depth - 1).add(prefix, requests, bytes / distinct.size() + remainder);
            remainder = 0;
        }
    }

    void addEvents(ClientName client, KeyRange keyRange, int events, long bytes) {
        WatchedRange range =
                new WatchedRange(
                        client,
                        KeyPrefixes.cut(keyRange.key().buffer()),
                        KeyPrefixes.cut(keyRange.end().buffer()));
        synchronized (this) {
            watchers.add(range, events, bytes);
            clients.add(client, 0, bytes);
        }
    }

    synchronized TopResponse.Builder toProto(Order order, int depth, int limit) {
        return TopResponse.newBuilder()
                .setPrefixes(
                        prefixes.get(depth - 1)
                                .toProto(order, limit, key -> TopEntry.newBuilder().setKey(key)))
                .setClients(clients.toProto(order, limit, ClientName::toEntry))
                .setWatchers(watchers.toProto(order, limit, WatchedRange::toEntry));
    }
}

package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.jangadapb.TopEntry;
import io.jangada.api.jangadapb.TopRequest;
import io.jangada.api.jangadapb.TopResponse;
import io.jangada.api.jangadapb.TopTable;

import java.time.Duration;
import java.util.List;

/**
 * The busiest prefixes, clients and watchers of one member in one window of time; see {@link
 * AsyncClient#activity}.
 *
 * @param window its length; zero if the member has only begun to count
 * @param untilNext the time until the next window is complete
 */
public record Activity(
        long memberId,
        Duration window,
        Duration untilNext,
        Table prefixes,
        Table clients,
        Table watchers) {

    /** What ranks the entries. */
    public enum Order {
        COUNT,
        BYTES
    }

    /**
     * @param entries the busiest first
     * @param count the exact total, like {@code bytes}, with all that is not listed
     * @param unlistedMax the most that anything not listed can have, in the unit of the order
     */
    public record Table(List<Entry> entries, long count, long bytes, long unlistedMax) {
        public Table {
            entries = List.copyOf(entries);
        }
    }

    /**
     * @param count requests, or a watcher's events; like {@code bytes}, it is a lower bound
     * @param error the most that was missed, in the unit of the order
     */
    public record Entry(Subject subject, long count, long bytes, long error) {}

    /**
     * A prefix, a client, or a client with the range that it watches. The other components are
     * empty. Keys are cut to 96 bytes, and names to 64 characters.
     *
     * @param certificate the common name in the certificate of a client that is no user
     */
    public record Subject(
            ByteString key, ByteString rangeEnd, String user, String certificate, String address) {}

    static TopRequest request(Order order, int depth, int limit) {
        return TopRequest.newBuilder()
                .setOrder(TopRequest.Order.valueOf(order.name()))
                .setDepth(depth)
                .setLimit(limit)
                .build();
    }

    static Activity fromProto(TopResponse response) {
        return new Activity(
                response.getHeader().getMemberId(),
                Duration.ofMillis(response.getWindowMillis()),
                Duration.ofMillis(response.getNextMillis()),
                table(response.getPrefixes()),
                table(response.getClients()),
                table(response.getWatchers()));
    }

    private static Table table(TopTable table) {
        return new Table(
                table.getEntriesList().stream().map(Activity::entry).toList(),
                table.getCount(),
                table.getBytes(),
                table.getUnlistedMax());
    }

    private static Entry entry(TopEntry entry) {
        return new Entry(
                new Subject(
                        entry.getKey(),
                        entry.getRangeEnd(),
                        entry.getUser(),
                        entry.getCertificate(),
                        entry.getAddress()),
                entry.getCount(),
                entry.getBytes(),
                entry.getError());
    }
}

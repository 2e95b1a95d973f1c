package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.testing.Await;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Checks the writes of a {@link WriteLoad} against each member's local store. */
public final class WriteAudit {
    private static final int PAGE = 5_000;

    private WriteAudit() {}

    /**
     * Asserts that every acknowledged write is present, unchanged and applied once, and that no
     * rejected write is.
     */
    public static void check(EndToEndCluster cluster, WriteLoad load, int... members) {
        check(load, IntStream.of(members).mapToObj(cluster::client).toList());
    }

    /** Runs the check on any members, given one client for each. */
    public static void check(WriteLoad load, List<Client> members) {
        Map<String, Long> acknowledged = Map.copyOf(load.acknowledged());
        long revision =
                members.getFirst().get(Operation.Get.of(Range.key("any"))).header().revision();
        for (Client member : members) {
            check(acknowledged, load, contents(member, load.prefix(), revision));
        }
    }

    private static void check(
            Map<String, Long> acknowledged, WriteLoad load, SortedMap<String, KeyValue> stored) {
        acknowledged.forEach((key, revision) -> {
            KeyValue actual = stored.get(key);
            if (actual == null) {
                throw new AssertionError(key + ", acknowledged at " + revision + ", is missing");
            }
            assertThat(actual.modRevision()).as("revision of %s", key).isEqualTo(revision);
        });
        stored.forEach((key, actual) -> {
            assertThat(actual.text()).isEqualTo(WriteLoad.value(key));
            assertThat(actual.version()).as("how often %s was written", key).isEqualTo(1);
            assertThat(load.refused()).as("refused, but written").doesNotContain(key);
        });
    }

    /**
     * Returns a member's keys under {@code prefix} at {@code revision}, once it has applied that
     * revision.
     */
    public static SortedMap<String, KeyValue> contents(
            Client member, String prefix, long revision) {
        Await.until("revision " + revision, () -> revision(member) >= revision);
        SortedMap<String, KeyValue> contents = new TreeMap<>();
        ByteString end = Range.prefix(prefix).end();
        ByteString from = ByteString.copyFromUtf8(prefix);
        while (true) {
            Result.Get page =
                    member.get(
                            Operation.Get.of(Range.between(from, end))
                                    .atRevision(revision)
                                    .limit(PAGE)
                                    .asSerializable());
            page.kvs().forEach(kv -> contents.put(kv.key().toStringUtf8(), kv));
            if (!page.more()) {
                return contents;
            }
            from = page.kvs().getLast().key().concat(ByteString.copyFrom(new byte[] {0}));
        }
    }

    private static long revision(Client member) {
        try {
            return member.get(Operation.Get.of(Range.key("any")).asSerializable())
                    .header()
                    .revision();
        } catch (CallException notYet) {
            return 0;
        }
    }

    /** Asserts that the three members have the same keys under {@code prefix}. */
    static void assertSameContents(EndToEndCluster cluster, String prefix, long revision) {
        List<SortedMap<String, KeyValue>> all =
                List.of(0, 1, 2).stream()
                        .map(i -> contents(cluster.client(i), prefix, revision))
                        .toList();
        assertThat(all.get(1)).isEqualTo(all.get(0));
        assertThat(all.get(2)).isEqualTo(all.get(0));
    }
}

package io.jangada.server.etcd.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.jangadapb.TopEntry;
import io.jangada.api.jangadapb.TopRequest.Order;
import io.jangada.api.jangadapb.TopTable;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

final class ActivitySamplerTest {
    private final AtomicLong clock = new AtomicLong();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final MemoryAccount memory = new MemoryAccount(32 << 20, "", clock::get);
    private final ActivitySampler sampler = new ActivitySampler(memory, clock::get);

    @Test
    void holdsMemoryAndATimerOnlyWhileItIsRead() {
        assertThat(sampler.current()).isNull();
        for (int i = 0; i < 10; i++) {
            assertThat(read().lengthNanos())
                    .isEqualTo(i == 0 ? 0 : ActivitySampler.WINDOW.toNanos());
            endWindow();
        }
        assertThat(memory.usedBytes(MemoryKind.STREAMS)).isEqualTo(ActivitySampler.MEMORY_BYTES);

        for (int i = 0; i < ActivitySampler.UNREAD_WINDOWS_MAX; i++) {
            assertThat(sampler.current()).isNotNull();
            endWindow();
        }
        assertThat(sampler.current()).isNull();
        assertThat(timers).isEmpty();
        assertThat(memory.usedBytes(MemoryKind.STREAMS)).isZero();
        assertThat(read().lengthNanos()).isZero();
    }

    @Test
    void staysOffWithoutMemory() {
        memory.newClient().newReservation(MemoryKind.STREAMS).forceResize(2 * memory.totalBytes());

        assertThat(sampler.read(timers::add)).isNull();
        assertThat(sampler.current()).isNull();
    }

    @Test
    void reportsOnlyTheLastCompleteWindow() {
        var _ = read();
        count(put("old/1"), 10);
        endWindow();
        count(put("new/1"), 10);
        assertThat(names(prefixes(Order.COUNT, 1))).containsExactly("old/");
        endWindow();
        assertThat(names(prefixes(Order.COUNT, 1))).containsExactly("new/");
    }

    @Test
    void findsOneLargeRequestAmongManySmallOnes() {
        var _ = read();
        count(put("large/1"), 1 << 20);
        for (int i = 0; i < 5000; i++) {
            count(put(i % 5 == 0 ? "hot/1" : i + "/1"), 10);
        }
        endWindow();

        assertThat(names(prefixes(Order.BYTES, 1))).startsWith("large/");
        assertThat(names(prefixes(Order.COUNT, 1))).startsWith("hot/").doesNotContain("large/");
        assertThat(prefixes(Order.COUNT, 1).getCount()).isEqualTo(5001);
    }

    @Test
    void countsATransactionOnceForEachPrefix() {
        var _ = read();
        count(txn(List.of("a/x/1", "a/x/2", "a/y/1")), 101);
        endWindow();

        assertThat(prefixes(Order.COUNT, 1).getEntriesList())
                .extracting(TopEntry::getCount, TopEntry::getBytes)
                .containsExactly(tuple(1L, 101L));
        assertThat(prefixes(Order.BYTES, 2).getEntriesList())
                .extracting(TopEntry::getCount, TopEntry::getBytes)
                .containsExactly(tuple(1L, 51L), tuple(1L, 50L));
        assertThat(KeyPrefixes.of(txn(IntStream.range(0, 99).mapToObj(i -> i + "/").toList())))
                .hasSize(KeyPrefixes.PREFIXES_MAX);
    }

    @ParameterizedTest
    @CsvSource({
        "/registry/pods/ns/name, 1, /registry/",
        "/registry/pods/ns/name, 3, /registry/pods/ns/",
        "jobs/17, 2, jobs/",
        "flat, 2, flat",
        "/flat, 1, /flat",
        "'', 1, ''"
    })
    void cutsKeysAfterFolders(String key, int depth, String prefix) {
        assertThat(KeyPrefixes.prefix(ByteString.copyFromUtf8(key), depth).toStringUtf8())
                .isEqualTo(prefix);
    }

    private ActivitySampler.Sample read() {
        return requireNonNull(sampler.read(timers::add));
    }

    private void endWindow() {
        clock.addAndGet(ActivitySampler.WINDOW.toNanos());
        assertThat(timers).hasSize(1);
        timers.remove().run();
    }

    private void count(Object request, long bytes) {
        requireNonNull(sampler.current()).addPrefixes(KeyPrefixes.of(request), 1, bytes);
    }

    private TopTable prefixes(Order order, int depth) {
        return read().window().toProto(order, depth, 100).getPrefixes();
    }

    private static List<String> names(TopTable table) {
        return table.getEntriesList().stream().map(each -> each.getKey().toStringUtf8()).toList();
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    private static TxnRequest txn(List<String> keys) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        keys.forEach(key -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(key))));
        return txn.build();
    }
}

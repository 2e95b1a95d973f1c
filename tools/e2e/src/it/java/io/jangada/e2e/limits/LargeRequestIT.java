package io.jangada.e2e.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JsonClient;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Requests of 32 MiB in a cluster of three processes, one of which has the default limit. In CI,
 * LargeRequestTest and LargeCommandWorldTest cover commands of several entries.
 */
@Tag("slow")
final class LargeRequestIT {
    private static final int MIB = 1 << 20;
    private static final ByteString KEY = ByteString.copyFromUtf8("large");
    private static final int TXN_PUTS = 64;

    /** The member that keeps the default of {@code --max-request-bytes}. */
    private static final int DEFAULT_LIMIT = 2;

    /** The first snapshot falls between two fragments of the transaction. */
    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.of(
                            "--election-timeout=3000",
                            "--max-request-bytes=" + 33 * MIB,
                            "--snapshot-bytes=" + 48 * MIB,
                            "--snapshot-catchup-entries=0")
                    .withHeap("768m");

    @Test
    void largeWritesThroughAFollowerSurviveRestartsAndReachALaggingMember() throws Exception {
        CLUSTER.kill(DEFAULT_LIMIT);
        int leader = CLUSTER.awaitLeader(0, 1);
        int follower = 1 - leader;
        long term = client(follower).put("small", "").header().term();
        byte[] random = new byte[32 * MIB];
        new Random(1).nextBytes(random);
        ByteString value = ByteString.copyFrom(random);

        long revision = client(follower).put(KEY, value).header().revision();
        Operation[] puts =
                IntStream.range(0, TXN_PUTS)
                        .mapToObj(i -> Operation.Put.of(partKey(i), part(value, i)))
                        .toArray(Operation[]::new);
        assertThat(client(follower).txn(Operation.Txn.when().then(puts)).header().revision())
                .isEqualTo(revision + 1);
        assertThat(client(follower).put("small", "").header().term())
                .as("the term")
                .isEqualTo(term);
        for (int member : List.of(leader, follower)) {
            Await.sparingly(
                    "a compacted log", () -> metric(member, "jangada_log_first_index") > 32);
        }

        startWithDefaultLimit();
        CLUSTER.awaitServing(DEFAULT_LIMIT);
        assertThat(metric(DEFAULT_LIMIT, "jangada_snapshots_restored_total")).isPositive();
        assertStored(DEFAULT_LIMIT, value);
        assertThatThrownBy(() -> client(DEFAULT_LIMIT).put(KEY, value.substring(0, 3 * MIB)))
                .isInstanceOf(CallException.class)
                .hasMessageContaining("larger than max");
        try (Watcher watcher =
                client(DEFAULT_LIMIT).watch(Watch.of(Range.key("large")).from(revision))) {
            assertThat(watcher.next().events().getFirst().kv().value().equals(value)).isTrue();
        }

        CLUSTER.kill(0, 1, 2);
        CLUSTER.start(0);
        CLUSTER.start(1);
        startWithDefaultLimit();
        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            CLUSTER.awaitServing(member);
            assertStored(member, value);
        }
        assertStalledUploadBlocksNoWrite(0, value);
        HostileClientsIT.assertAliveWithoutOutOfMemory(CLUSTER);
    }

    /** An unfinished upload holds all memory for uploads, and loses it when others wait. */
    private void assertStalledUploadBlocksNoWrite(int member, ByteString value) throws Exception {
        URI address = URI.create("http://" + CLUSTER.endpoint(member));
        byte[] base64 = new byte[64 * MIB];
        Arrays.fill(base64, (byte) 'A');
        try (Socket upload = new Socket(address.getHost(), address.getPort())) {
            String start =
                    "POST /v3/kv/put HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n\r\n{\"value\":\""
                            .formatted(address.getAuthority(), 65 * MIB);
            upload.getOutputStream().write(start.getBytes(StandardCharsets.US_ASCII));
            upload.getOutputStream().write(base64);
            String json = "{'key':'aw==','value':'" + "A".repeat(4 * MIB) + "'}";
            assertThat(client(member).put(KEY, value).header().revision()).isPositive();
            assertThat(new JsonClient(CLUSTER).post(member, "kv/put", json, ""))
                    .contains("revision");
        }
    }

    private void startWithDefaultLimit() {
        List<String> command =
                new ArrayList<>(CLUSTER.command(DEFAULT_LIMIT, CLUSTER.data(DEFAULT_LIMIT)));
        command.removeIf(flag -> flag.startsWith("--max-request-bytes"));
        CLUSTER.start(DEFAULT_LIMIT, command);
    }

    /** Compares with equals, because AssertJ would print the values. */
    private void assertStored(int member, ByteString value) {
        assertThat(client(member).get("large").orElseThrow().value().equals(value)).isTrue();
        List<ByteString> parts =
                client(member).get(Operation.Get.of(Range.prefix("part/"))).kvs().stream()
                        .map(kv -> kv.value())
                        .toList();
        assertThat(ByteString.copyFrom(parts).equals(value)).isTrue();
    }

    private static ByteString partKey(int i) {
        return ByteString.copyFromUtf8("part/%02d".formatted(i));
    }

    private static ByteString part(ByteString value, int i) {
        int bytes = value.size() / TXN_PUTS;
        return value.substring(i * bytes, (i + 1) * bytes);
    }

    private Client client(int member) {
        return CLUSTER.client(member).withTimeout(Duration.ofMinutes(1));
    }

    private long metric(int member, String name) {
        return MetricsScraper.read(CLUSTER.endpoint(member), name);
    }
}

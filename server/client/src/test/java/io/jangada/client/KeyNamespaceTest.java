package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Tests against a real etcd that a namespaced client sees only its own keys. */
final class KeyNamespaceTest {
    @TempDir private Path directory;
    private EtcdProcess etcd;
    private Client unscoped;
    private Client scoped;

    @BeforeAll
    static void requireEtcd() {
        Tools.require("etcd");
        Tools.require("etcdctl");
    }

    @BeforeEach
    void startEtcdWithForeignKeys() throws Exception {
        int port = FreePorts.free();
        etcd = EtcdProcess.start(directory, port, FreePorts.free());
        unscoped = Client.connect("127.0.0.1:" + port);
        scoped = unscoped.namespace("a").namespace("/");
        for (String key : List.of("a", "a/", "a0", "b", "1")) {
            unscoped.put(key, "theirs");
        }
    }

    @AfterEach
    void stop() {
        unscoped.close();
        etcd.close();
    }

    private static List<String> keys(List<KeyValue> kvs) {
        return kvs.stream().map(kv -> kv.key().toStringUtf8()).toList();
    }

    private static List<String> keys(Client client, Range range) {
        return keys(client.get(Operation.Get.of(range)).kvs());
    }

    @Test
    void confinesRangesToNamespace() {
        scoped.put("1", "x");
        scoped.put("2", "y");
        assertThat(unscoped.get("a/1").map(KeyValue::text)).hasValue("x");
        assertThat(scoped.get("a0")).isEmpty();
        assertThat(keys(scoped, Range.from(""))).containsExactly("1", "2");
        assertThat(keys(scoped, Range.prefix(""))).containsExactly("1", "2");
        assertThat(keys(scoped, Range.from("2"))).containsExactly("2");
        assertThat(keys(scoped, Range.between("0", "2"))).containsExactly("1");
        assertThat(scoped.delete(Operation.Delete.of(Range.from("")).withPrevious()).previous())
                .extracting(kv -> kv.key().toStringUtf8())
                .containsExactly("1", "2");
        assertThat(keys(unscoped, Range.from(""))).containsExactly("1", "a", "a/", "a0", "b");
        assertThatThrownBy(() -> scoped.put("", "x")).hasMessageContaining("key is not provided");
    }

    @Test
    void confinesNestedTransactionsToNamespace() {
        Operation.Txn inner =
                Operation.Txn.when(Compare.value("1", Compare.Relation.EQUAL, "x"))
                        .then(
                                Operation.Put.of("1", "z").withPrevious(),
                                Operation.Get.of(Range.key("1")))
                        .otherwise(Operation.Put.of("2", "y"));
        Result.Txn first = scoped.txn(Operation.Txn.when(Compare.absent("1")).then(inner));
        assertThat(first.succeeded()).isTrue();
        assertThat(unscoped.get("a/2")).isPresent();
        scoped.put("1", "x");
        Result.Txn second =
                (Result.Txn) scoped.txn(Operation.Txn.when().then(inner)).results().getFirst();
        assertThat(second.results())
                .satisfiesExactly(
                        put ->
                                assertThat(((Result.Put) put).previous().orElseThrow().key())
                                        .isEqualTo(ByteString.copyFromUtf8("1")),
                        get -> assertThat(keys(((Result.Get) get).kvs())).containsExactly("1"));
    }

    @Test
    void hidesForeignKeysFromWatchesAndLeases() throws Exception {
        long lease = unscoped.grantLease(60).id();
        try (Watcher watcher = scoped.watch(Watch.of(Range.from("")).withPrevious())) {
            unscoped.put(Operation.Put.of("b", "theirs").lease(lease));
            scoped.put(Operation.Put.of("1", "x").lease(lease));
            scoped.delete("1");
            scoped.put(Operation.Put.of("1", "x").lease(lease));
            Watch.Event put = watcher.next().events().getFirst();
            assertThat(put.kv().key().toStringUtf8()).isEqualTo("1");
            Watch.Event deletion = watcher.next().events().getFirst();
            assertThat(deletion.previous().orElseThrow().key().toStringUtf8()).isEqualTo("1");
        }
        assertThat(scoped.leaseTimeToLive(lease, true).keys())
                .containsExactly(ByteString.copyFromUtf8("1"));
        assertThat(unscoped.leaseTimeToLive(lease, true).keys()).hasSize(2);
    }

    @Test
    void prefixesLockAndElectionNames() throws Exception {
        try (Lock _ = unscoped.lock("l", 60);
                Lock lock = scoped.lock("l", 60)) {
            assertThat(scoped.get(lock.key().toStringUtf8())).isPresent();
            assertThat(unscoped.get("a/" + lock.key().toStringUtf8())).isPresent();
        }
        try (Lead lead = scoped.campaign("e", "me", 60)) {
            lead.proclaim("still me");
            KeyValue leader = scoped.leader("e").orElseThrow();
            assertThat(leader.text()).isEqualTo("still me");
            assertThat(leader.key()).isEqualTo(lead.key());
            assertThat(unscoped.leader("e")).isEmpty();
        }
    }
}

package io.jangada.e2e.clients;

import static io.jangada.e2e.clients.ClientsIT.CLUSTER;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.Etcdctl;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.util.List;

/** The output of Debian's etcdctl against Jangada, with each call sent to the next member. */
abstract class EtcdctlCases {

    private final Etcdctl etcdctl = new Etcdctl(CLUSTER);

    @BeforeAll
    static void requireTools() {
        Tools.require("etcdctl");
    }

    @Test
    void keysAreWrittenReadAndDeleted() {
        etcdctl.assertPrints("OK\n", "put", "a", "b");
        etcdctl.assertPrints("a\nb\n", "get", "a");
        etcdctl.assertPrints("b\n", "get", "a", "--print-value-only");
        etcdctl.assertPrints("OK\na\nb\n", "put", "a", "c", "--prev-kv");
        etcdctl.assertPrints("c\n", "get", "a", "--print-value-only");
        etcdctl.assertPrints(
                "b\n", "get", "a", "--print-value-only", "--rev", "" + (revision() - 1));
        etcdctl.assertPrints("", "get", "nothing");
        etcdctl.assertPrints("0\n", "del", "nothing");
        etcdctl.assertPrints("1\na\nc\n", "del", "a", "--prev-kv");
        etcdctl.assertPrints("", "get", "a");
    }

    @Test
    void readsAndDeletesPrefixesAndIntervals() {
        for (String key : List.of("p/1", "p/2", "p/3", "p0")) {
            etcdctl.assertPrints("OK\n", "put", key, "v" + key);
        }
        etcdctl.assertPrints("p/1\nvp/1\np/2\nvp/2\np/3\nvp/3\n", "get", "p/", "--prefix");
        etcdctl.assertPrints(
                "p/1\n\np/2\n\n", "get", "p/", "--prefix", "--keys-only", "--limit", "2");
        etcdctl.assertPrints("p/1\nvp/1\np/2\nvp/2\n", "get", "p/1", "p/3");
        etcdctl.assertPrints("vp/3\nvp0\n", "get", "p/3", "p1", "--print-value-only");
        etcdctl.assertPrints(
                "vp/3\n",
                "get",
                "p/",
                "--prefix",
                "--print-value-only",
                "--order=DESCEND",
                "--limit=1");
        assertThat(etcdctl.run("get", "p/", "--prefix", "--limit=1", "-w", "fields").out())
                .contains("\"More\" : true\n", "\"Count\" : 3\n");
        etcdctl.assertPrints("2\n", "del", "p/2", "p0");
        etcdctl.assertPrints("2\n", "del", "p", "--prefix");
    }

    @Test
    void transactionsTakeOneBranch() {
        etcdctl.assertPrints("OK\n", "put", "t", "1");
        String script = "value(\"t\") = \"1\"\n\nput t 2\nget t\n\nput u 3\ndel t\n\n";
        assertThat(etcdctl.runWithInput(script, "txn"))
                .isEqualTo(new ExitResult("SUCCESS\n\nOK\n\nt\n2\n", 0));
        assertThat(etcdctl.runWithInput(script, "txn"))
                .isEqualTo(new ExitResult("FAILURE\n\nOK\n\n1\n", 0));
        etcdctl.assertPrints("", "get", "t");
        String prompts =
                """
                compares:
                success requests (get, put, del):
                failure requests (get, put, del):
                """;
        assertThat(etcdctl.runWithInput("ver(\"t\") = \"0\"\n\nput t 1\n\n\n", "txn", "-i"))
                .isEqualTo(new ExitResult(prompts + "SUCCESS\n\nOK\n", 0));
    }

    @Test
    void historyIsReadUntilItIsCompacted() {
        etcdctl.assertPrints("OK\n", "put", "h", "old");
        long old = revision();
        etcdctl.assertPrints("OK\n", "put", "h", "new");
        etcdctl.assertPrints("h\nold\n", "get", "h", "--rev", "" + old);
        etcdctl.assertPrints(
                "compacted revision " + (old + 1) + "\n", "compaction", "" + (old + 1));
        etcdctl.assertPrints("h\nnew\n", "get", "h");
        String compacted = "Error: etcdserver: mvcc: required revision has been compacted";
        etcdctl.assertFails(compacted, "get", "h", "--rev", "" + old);
        etcdctl.assertFails(compacted, "compaction", "" + old);
        ExitResult watch = etcdctl.run("watch", "h", "--rev", "" + old);
        assertThat(watch.status()).isNotZero();
        assertThat(watch.out())
                .startsWith(
                        "watch was canceled (etcdserver: mvcc: required revision has been"
                                + " compacted)\n");
        String future = "Error: etcdserver: mvcc: required revision is a future revision";
        etcdctl.assertFails(future, "compaction", "" + (old + 1_000_000));
        etcdctl.assertFails(future, "get", "h", "--rev", "" + (old + 1_000_000));
    }

    /** Each call goes to another member, although only the leader tracks the lease. */
    @Test
    void revokingLeaseDeletesItsKeys() {
        String granted = etcdctl.run("lease", "grant", "60").out();
        assertThat(granted).matches("lease [0-9a-f]{16} granted with TTL\\(60s\\)\n");
        String lease = granted.substring(6, 22);
        etcdctl.assertPrints("OK\n", "put", "leased", "1", "--lease", lease);
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            assertThat(etcdctl.run("lease", "timetolive", lease, "--keys").out())
                    .matches(
                            "lease "
                                    + lease
                                    + " granted with TTL\\(60s\\), remaining\\([0-9]+s\\),"
                                    + " attached keys\\(\\[leased]\\)\n");
            etcdctl.assertPrints(
                    "lease " + lease + " keepalived with TTL(60)\n",
                    "lease",
                    "keep-alive",
                    "--once",
                    lease);
        }
        assertThat(etcdctl.run("lease", "list").out()).contains(lease);
        etcdctl.assertPrints("lease " + lease + " revoked\n", "lease", "revoke", lease);
        etcdctl.assertPrints("", "get", "leased");
        etcdctl.assertPrints("lease " + lease + " already expired\n", "lease", "timetolive", lease);
    }

    @Test
    void listsMembersAndReportsHealth() {
        String list = etcdctl.run("member", "list").out();
        assertThat(list.lines()).hasSize(EndToEndCluster.MEMBERS);
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            String rest =
                    ", started, %s, %s, http://%s, false"
                            .formatted(
                                    EndToEndCluster.name(i), CLUSTER.peer(i), CLUSTER.endpoint(i));
            assertThat(list.lines())
                    .anySatisfy(
                            line -> assertThat(line).matches("[0-9a-f]{1,16}\\Q" + rest + "\\E"));
        }
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            String endpoint = CLUSTER.endpoint(i);
            assertThat(etcdctl.runAt(endpoint, "endpoint", "health").out())
                    .matches(
                            "\\Q"
                                    + endpoint
                                    + "\\E is healthy: successfully committed proposal: took ="
                                    + " .*s\n");
        }
    }

    @Test
    void endpointStatusNamesOneLeader() {
        List<String> lines =
                etcdctl.runAt(String.join(",", CLUSTER.endpoints()), "endpoint", "status")
                        .out()
                        .lines()
                        .toList();
        assertThat(lines).hasSize(EndToEndCluster.MEMBERS);
        assertThat(lines)
                .allSatisfy(line ->
                        assertThat(line)
                                .matches(
                                        "127\\.0\\.0\\.1:[0-9]+, [0-9a-f]+, 3\\.7\\.0, [0-9.]+"
                                                + " [kM]?B, (true|false), false, [0-9]+, [0-9]+,"
                                                + " [0-9]+, "));
        assertThat(lines.stream().filter(line -> line.contains(", true, false, "))).hasSize(1);
    }

    /** Checks every number in one JSON response. */
    @Test
    void jsonOutputContainsRevisions() {
        etcdctl.assertPrints("OK\n", "put", "j", "1");
        long created = revision();
        etcdctl.assertPrints("OK\n", "put", "j", "2");
        assertThat(etcdctl.run("get", "j", "-w", "json").out())
                .matches(
                        "\\{\"header\":\\{\"cluster_id\":[0-9]+,\"member_id\":[0-9]+,\"revision\":"
                                + (created + 1)
                                + ",\"raft_term\":[0-9]+},\"kvs\":\\[\\{\"key\":\"ag==\","
                                + "\"create_revision\":"
                                + created
                                + ",\"mod_revision\":"
                                + (created + 1)
                                + ",\"version\":2,\"value\":\"Mg==\"}],\"count\":1}\n");
    }

    @Test
    void watchRunsCommandForEachEvent() {
        String rev = "--rev=" + (revision() + 1);
        String script = "echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE";
        try (TestProcess watch =
                etcdctl.start("watch", "w/", "--prefix", rev, "--", "sh", "-c", script)) {
            etcdctl.assertPrints("OK\n", "put", "w/1", "x");
            watch.awaitLine("\"PUT\" \"w/1\" \"x\"\n");
            etcdctl.assertPrints("1\n", "del", "w/1");
            watch.awaitLine("\"DELETE\" \"w/1\" \"\"\n");
            assertThat(watch.log())
                    .isEqualTo(
                            """
                            PUT
                            w/1
                            x
                            "PUT" "w/1" "x"
                            DELETE
                            w/1

                            "DELETE" "w/1" ""
                            """);
        }
    }

    @Test
    void lockIsExclusive() {
        try (TestProcess first = etcdctl.start("lock", "door")) {
            first.awaitLine("door/");
            try (TestProcess second =
                    etcdctl.start("lock", "door", "--", "sh", "-c", "echo in by $ETCD_LOCK_KEY")) {
                awaitKeys("door/", 2);
                assertThat(second.log()).isEmpty();
                interrupt(first);
                assertThat(second.awaitExit()).isZero();
                assertThat(second.log()).matches("in by door/[0-9a-f]+\n");
            }
        }
        awaitKeys("door/", 0);
    }

    @Test
    void observerSeesEachElectedLeader() {
        try (TestProcess first = etcdctl.start("elect", "chair", "ana")) {
            first.awaitLine("\nana\n");
            try (TestProcess listener = etcdctl.start("elect", "--listen", "chair");
                    TestProcess second = etcdctl.start("elect", "chair", "rui")) {
                listener.awaitLine("\nana\n");
                awaitKeys("chair/", 2);
                assertThat(second.log()).isEmpty();
                interrupt(first);
                second.awaitLine("\nrui\n");
                listener.awaitLine("\nrui\n");
                interrupt(second);
            }
        }
        awaitKeys("chair/", 0);
    }

    @Test
    void makeMirrorCopiesChanges() {
        etcdctl.assertPrints("OK\n", "put", "from/1", "a");
        String destination = CLUSTER.endpoint(0);
        try (TestProcess _ =
                etcdctl.start("make-mirror", "--prefix=from/", "--dest-prefix=to/", destination)) {
            awaitKeys("to/1", 1);
            etcdctl.assertPrints("OK\n", "put", "from/2", "b");
            etcdctl.assertPrints("1\n", "del", "from/1");
            awaitKeys("to/1", 0);
            etcdctl.assertPrints("to/2\nb\n", "get", "to/", "--prefix");
        }
    }

    @Test
    void savesASnapshotThatItCanRead() {
        long revision = CLUSTER.client(0).put("saved", "1").header().revision();
        String file = CLUSTER.directory().resolve("etcdctl.db").toString();

        assertThat(etcdctl.runAt(CLUSTER.endpoint(0), "snapshot", "save", file).out())
                .endsWith("Snapshot saved at " + file + "\n");
        assertThat(etcdctl.run("snapshot", "status", file, "-w", "json").out())
                .contains("\"revision\":" + revision + ",");
    }

    private static void awaitKeys(String prefix, long count) {
        Operation.Get keys = Operation.Get.of(Range.prefix(prefix));
        Await.until(
                count + " keys with " + prefix, () -> CLUSTER.client().get(keys).count() == count);
    }

    /** On SIGINT, etcdctl releases its lock or leadership before it exits. */
    private static void interrupt(TestProcess program) {
        program.signal("INT");
        assertThat(program.awaitExit()).as("%s", program.log()).isZero();
    }

    private static long revision() {
        return CLUSTER.client().get(Operation.Get.of(Range.key("any"))).header().revision();
    }
}

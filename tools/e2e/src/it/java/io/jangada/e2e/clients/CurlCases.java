package io.jangada.e2e.clients;

import static io.jangada.e2e.clients.ClientsIT.CLUSTER;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends the same JSON requests with curl to Jangada and to a real etcd, and compares the responses.
 */
abstract class CurlCases {
    /** Path and body; the keys are foo and fop. Revisions count from a store without keys. */
    private static final String[][] CALLS = {
        {"kv/put", "{'key':'Zm9v','value':'YmFy'}"},
        {"kv/range", "{'key':'Zm9v'}"},
        {"kv/range", "{'key':'Zm9v','range_end':'Zm9w','serializable':true,'keys_only':true}"},
        {"kv/put", "{'key':'Zm9v','value':'YmF6','prev_kv':true}"},
        {"kv/range", "{'key':'Zm9v','revision':'2'}"},
        {
            "kv/txn",
            "{'compare':[{'key':'Zm9v','target':'VALUE','value':'YmF6'}],"
                    + "'success':[{'request_range':{'key':'Zm9v'}},{'request_put':{'key':'Zm9w'}}]}"
        },
        {
            "kv/txn",
            "{'compare':[{'key':'Zm9v','target':'CREATE','create_revision':'0'}],"
                    + "'failure':[{'request_txn':{'success':[{'request_put':{'key':'Zm9v'}}]}}]}"
        },
        {"kv/txn", "{'success':[{'request_put':{'key':'Zm9v'}},{'request_put':{'key':'Zm9v'}}]}"},
        {"lease/grant", "{'ID':77,'TTL':60}"},
        {"lease/keepalive", "{'ID':77}"},
        {"lease/keepalive", "{'ID':'78'}"},
        {"kv/put", "{'key':'Zm9v','lease':'77'}"},
        {"kv/lease/revoke", "{'ID':77}"},
        {"lease/revoke", "{'ID':77}"},
        {"kv/put", "{'key':'Zm9v','lease':'99'}"},
        {"kv/put", "{}"},
        {"kv/put", "key=a"},
        {"kv/put", "{'key':'a'}"},
        {"kv/put", "{'key':"},
        {"kv/range", "{'key':'Zm9v','limit':'x'}"},
        {"kv/range", "{'key':'Zm9v','revision':'999'}"},
        {"kv/compaction", "{'revision':'4'}"},
        {"kv/range", "{'key':'Zm9v','revision':'2'}"},
        {"kv/deleterange", "{'key':'AA==','range_end':'AA==','prev_kv':true}"},
        {"kv/range", "{'key':'Zm9v'}"},
    };

    private static final int EVENTS = 3;

    @TempDir private static Path folder;

    @BeforeAll
    static void requireTools() {
        Tools.require("curl");
        Tools.require("etcd");
    }

    @Test
    void jsonResponsesMatchEtcd() {
        List<Integer> ports = FreePorts.free(2);
        String client = "http://127.0.0.1:" + ports.getFirst();
        String peer = "http://127.0.0.1:" + ports.getLast();
        List<String> etcd =
                List.of(
                        "etcd",
                        "--data-dir=" + folder.resolve("etcd"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer);
        try (TestProcess _ = TestProcess.start(folder.resolve("etcd.log"), etcd)) {
            Await.sparingly("etcd serves", () -> curl(client + "/health").out().contains("true"));
            assertSameResponses(client);
            assertSameWatchEvents(client);
        }
    }

    private static void assertSameResponses(String etcd) {
        for (int i = 0; i < CALLS.length; i++) {
            String path = "/v3/" + CALLS[i][0];
            String body = CALLS[i][1].replace('\'', '"');
            catchUp(i);
            assertThat(normalize(curl(member(i) + path, "-d", body)))
                    .as("%s %s", path, body)
                    .isEqualTo(normalize(curl(etcd + path, "-d", body)));
        }
    }

    /** Each event must arrive at once, although curl finished its request long before. */
    private static void assertSameWatchEvents(String etcd) {
        String watch = "{\"create_request\":{\"key\":\"dw==\",\"prev_kv\":true}}";
        List<String> command = List.of("curl", "--silent", "--no-buffer", "-d", watch);
        catchUp(1);
        try (TestProcess ours =
                        TestProcess.start(
                                folder.resolve("ours"), withWatchUrl(command, member(1)));
                TestProcess theirs =
                        TestProcess.start(folder.resolve("theirs"), withWatchUrl(command, etcd))) {
            awaitLines(1, ours, theirs);
            for (int i = 0; i < EVENTS; i++) {
                for (String url : List.of(member(2), etcd)) {
                    String put = "{\"key\":\"dw==\",\"value\":\"" + i + "AA=\"}";
                    assertThat(curl(url + "/v3/kv/put", "-d", put).out()).endsWith("\n200");
                }
                awaitLines(2 + i, ours, theirs);
            }
            assertThat(withoutIds(ours.log())).isEqualTo(withoutIds(theirs.log()));
            assertThat(ours.isAlive()).isTrue();
        }
    }

    private static void awaitLines(int count, TestProcess... programs) {
        for (TestProcess program : programs) {
            Await.until(
                    count + " whole lines",
                    () -> program.log().chars().filter(each -> each == '\n').count() == count);
        }
    }

    private static List<String> withWatchUrl(List<String> command, String url) {
        List<String> whole = new ArrayList<>(command);
        whole.add(url + "/v3/watch");
        return whole;
    }

    /**
     * Makes a member apply the previous call, which went to another member, because some responses
     * report local state.
     */
    private static void catchUp(int i) {
        var _ = CLUSTER.client(i % EndToEndCluster.MEMBERS).get("any");
    }

    private static String member(int i) {
        return "http://" + CLUSTER.endpoint(i % EndToEndCluster.MEMBERS);
    }

    /**
     * Reduces a response to what clients rely on: its body without cluster, member and term, or an
     * error's code with etcd's own text. The text for malformed JSON comes from the parser library
     * and is ignored.
     */
    private static String normalize(ExitResult run) {
        assertThat(run.status()).as("%s", run).isZero();
        int last = run.out().lastIndexOf('\n');
        String body = run.out().substring(0, last).strip();
        String status = run.out().substring(last);
        JsonObject response = JsonParser.parseString(body).getAsJsonObject();
        if (!response.has("error")) {
            return withoutIds(body) + status;
        }
        String message = response.get("error").getAsString();
        assertThat(response.get("message").getAsString()).isEqualTo(message);
        return response.get("code") + (message.startsWith("etcdserver: ") ? message : "") + status;
    }

    private static String withoutIds(String responses) {
        return responses.replaceAll("\"(cluster_id|member_id|raft_term)\":\"\\d+\",?", "");
    }

    @Test
    void versionEndpointReportsEtcdVersion() {
        assertThat(curl(member(0) + "/version").out())
                .matches("\\{\"etcdserver\":\"3\\.7\\.0\",\"etcdcluster\":\"3\\.7\\.0\".*}\n200");
    }

    /** Returns the response body, followed by the HTTP status on its own line. */
    private static ExitResult curl(String url, String... options) {
        List<String> command = new ArrayList<>(List.of("curl", "--silent", url));
        command.addAll(List.of("--write-out", "\n%{http_code}"));
        command.addAll(List.of(options));
        return TestProcess.run(folder, command);
    }
}

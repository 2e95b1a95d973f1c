package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmResponse;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.DowngradeRequest;
import io.jangada.api.etcdserverpb.DowngradeRequest.DowngradeAction;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesResponse;
import io.jangada.api.etcdserverpb.LeaseStatus;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.cli.RealEtcdctl.Output;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.KeyValue;
import io.jangada.client.Lease;
import io.jangada.client.Members;
import io.jangada.client.Result;
import io.jangada.client.testing.FakeLeaseServer;
import io.jangada.client.testing.FakeServer;
import io.jangada.client.testing.FakeServer.Behaviour.Hang;
import io.jangada.client.testing.FakeServer.Behaviour.Reject;
import io.jangada.client.testing.FakeServer.Behaviour.Respond;
import io.jangada.client.testing.FakeSessionCluster;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Timeouts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tests the behaviour that cannot be compared with etcdctl 3.4: features of 3.6, and deliberate
 * differences.
 */
final class CommandRunnerTest {

    private static Output run(Map<String, String> environment, String... arguments) {
        return runWithInput("", environment, arguments);
    }

    private static Output runWithInput(
            String input, Map<String, String> environment, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        ByteArrayInputStream in = new ByteArrayInputStream(input.getBytes(ISO_8859_1));
        CommandConsole console = new CommandConsole(in, out, err);
        int status = CommandRunner.run(List.of(arguments), environment, console);
        return new Output(out.toString(ISO_8859_1), err.toString(ISO_8859_1), status);
    }

    private static Output runAgainst(FakeServer server, String... arguments) {
        return runWithInput("", server, arguments);
    }

    private static Output runWithInput(String input, FakeServer server, String... arguments) {
        return runWithInput(
                input,
                Map.of("ETCDCTL_ENDPOINTS", server.endpoint(), "ETCDCTL_COMMAND_TIMEOUT", "60s"),
                arguments);
    }

    @Test
    void usesEnvironmentUnlessFlagIsGiven() throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            Map<String, String> environment =
                    Map.of(
                            "ETCDCTL_ENDPOINTS",
                            "http://" + server.endpoint(),
                            "ETCDCTL_WRITE_OUT",
                            "json",
                            "ETCDCTL_COMMAND_TIMEOUT",
                            "60s",
                            "ETCDCTL_API",
                            "3",
                            "ETCDCTL_UNHEARD_OF",
                            "x");
            assertThat(run(environment, "put", "a", "b"))
                    .isEqualTo(new Output("{\"header\":{\"revision\":5}}\n", "", 0));
            assertThat(run(environment, "put", "a", "b", "-w", "simple").out()).isEqualTo("OK\n");
        }
    }

    @Test
    void putOpensNoSession() throws Exception {
        try (FakeSessionCluster cluster = new FakeSessionCluster()) {
            Map<String, String> environment =
                    Map.of(
                            "ETCDCTL_ENDPOINTS",
                            cluster.startMember(),
                            "ETCDCTL_COMMAND_TIMEOUT",
                            "60s");
            assertThat(run(environment, "put", "a", "b")).isEqualTo(new Output("OK\n", "", 0));
            assertThat(cluster.puts).containsExactly("plain");
            assertThat(cluster.checks).hasValue(0);
        }
    }

    @Test
    void reportsInvalidEnvironmentVariable() {
        assertThat(run(Map.of("ETCDCTL_HEX", "maybe"), "get", "a").err())
                .isEqualTo(
                        "Error: invalid value \"maybe\" for ETCDCTL_HEX: expecting true or"
                                + " false\n");
        assertThat(run(Map.of("ETCDCTL_ENDPOINTS", "h:x"), "get", "a"))
                .isEqualTo(
                        new Output(
                                "",
                                "Error: endpoint \"h:x\": \"x\" is not a port, expecting 1 to"
                                        + " 65535\n",
                                1));
    }

    @Test
    void countOnlyRequiresFieldsFormat() throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            assertThat(runAgainst(server, "get", "a", "--count-only").err())
                    .isEqualTo("Error: --count-only is only for `--write-out=fields`\n");
            assertThat(server.ranges).isEmpty();
            assertThat(runAgainst(server, "get", "a", "--count-only", "-w", "fields").out())
                    .endsWith("\"Count\" : 0\n");
            assertThat(server.ranges.getFirst().getCountOnly()).isTrue();
            assertThat(runAgainst(server, "get", "a", "--count-only", "--keys-only").err())
                    .contains("`--keys-only` and `--count-only` cannot be set at the same time");
        }
    }

    @Test
    void sendsRevisionBounds() throws Exception {
        String bounds =
                "--min-create-rev=2 --max-create-rev=5 --min-mod-rev=3 --max-mod-rev=4 --prefix a";
        RangeRequest expected =
                RangeRequest.newBuilder()
                        .setKey(ByteText.toByteString("a"))
                        .setRangeEnd(ByteText.toByteString("b"))
                        .setMinCreateRevision(2)
                        .setMaxCreateRevision(5)
                        .setMinModRevision(3)
                        .setMaxModRevision(4)
                        .build();
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            assertThat(runAgainst(server, ("get " + bounds).split(" ")).status()).isZero();
            assertThat(server.ranges).containsExactly(expected);
            String script = "\nget " + bounds + "\n\n\n";
            assertThat(runWithInput(script, server, "txn").status()).isZero();
            assertThat(server.txns.getFirst().getSuccess(0).getRequestRange()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "xml"})
    void rejectsUnsupportedFormatBeforeSending(String format) throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            assertThat(runAgainst(server, "put", "a", "b", "-w", format).status()).isEqualTo(1);
            assertThat(server.puts).isEmpty();
        }
    }

    @Test
    void printsIdsInHexadecimalWithHexFlag() throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            assertThat(runAgainst(server, "get", "a", "--hex", "-w", "fields").out())
                    .startsWith("\"ClusterID\" : 0\n\"MemberID\" : 0\n");
            assertThat(runAgainst(server, "lease", "list", "--hex", "-w", "json").err())
                    .startsWith("warning: ")
                    .contains("Error: rpc error: code = Unimplemented desc = ");
        }
        Members members =
                new Members(
                        new Result.Header(-1, 10, 0, 2),
                        List.of(new Members.Member(-2, "n", List.of("p"), List.of(), true)));
        assertThat(printed(members, "json"))
                .isEqualTo(
                        "{\"header\":{\"cluster_id\":\"ffffffffffffffff\",\"member_id\":\"a\","
                                + "\"raft_term\":2},\"members\":[{\"ID\":\"fffffffffffffffe\","
                                + "\"name\":\"n\",\"peerURLs\":[\"p\"],\"isLearner\":true}]}\n");
        assertThat(printed(members, "fields"))
                .contains("\"ID\" : fffffffffffffffe\n")
                .doesNotContain("Revision");
        Result.Header header = new Result.Header(1, 2, 3, 4);
        assertThat(printed("fields", printer -> printer.leaseGranted(new Lease(header, 0xab, 60))))
                .endsWith("\"ID\" : 00000000000000ab\n\"TTL\" : 60\n");
        assertThat(
                        printed(
                                "fields",
                                printer -> printer.leases(new Lease.All(header, List.of(0xabL)))))
                .endsWith("\"ID\" : 00000000000000ab\n");
        KeyValue leased =
                new KeyValue(ByteText.toByteString("k"), ByteText.toByteString("v"), 1, 1, 1, 0xab);
        Result.Get got = new Result.Get(header, List.of(leased), false, 1);
        assertThat(printed("fields", printer -> printer.result(got)))
                .contains("\"Lease\" : 00000000000000ab\n");
    }

    /** IDs are padded to 16 characters, as etcdctl prints them. */
    @Test
    void printsMembershipChanges() {
        Members.Member added = new Members.Member(0xab, "", List.of("p", "q"), List.of(), false);
        Members all =
                new Members(
                        new Result.Header(0x12, 10, 0, 2),
                        List.of(
                                new Members.Member(-2, "n", List.of("r"), List.of(), false),
                                added));
        assertThat(
                        printed(
                                "simple",
                                printer ->
                                        printer.memberAdded(
                                                "d",
                                                List.of("q", "p"),
                                                new Members.Added(added, all))))
                .isEqualTo(
                        """
                        Member               ab added to cluster               12

                        ETCD_NAME="d"
                        ETCD_INITIAL_CLUSTER="n=r,d=p,d=q"
                        ETCD_INITIAL_ADVERTISE_PEER_URLS="q,p"
                        ETCD_INITIAL_CLUSTER_STATE="existing"
                        """);
        assertThat(printed("simple", printer -> printer.memberChanged("removed from", -2, all)))
                .isEqualTo("Member fffffffffffffffe removed from cluster               12\n");
        assertThat(
                        printed(
                                "json",
                                printer ->
                                        printer.memberAdded(
                                                "d", List.of(), new Members.Added(added, all))))
                .contains("\"member\":{\"ID\":\"ab\",\"peerURLs\":[\"p\",\"q\"]}")
                .contains("\"members\":[{\"ID\":\"fffffffffffffffe\"");
        assertThat(printed("json", printer -> printer.memberChanged("removed from", -2, all)))
                .isEqualTo(printed(all, "json"));
    }

    /** etcdctl prints only the header for these commands. */
    @Test
    void printsWholeLeaseResponseAsProtobuf() throws Exception {
        Result.Header header = new Result.Header(-1, 2, 3, 4);
        ResponseHeader wireHeader =
                ResponseHeader.newBuilder()
                        .setClusterId(-1)
                        .setMemberId(2)
                        .setRevision(3)
                        .setRaftTerm(4)
                        .build();
        String granted =
                printed("protobuf", printer -> printer.leaseGranted(new Lease(header, 7, 60)));
        LeaseGrantResponse response = LeaseGrantResponse.parseFrom(ByteText.toByteString(granted));
        assertThat(response)
                .isEqualTo(
                        LeaseGrantResponse.newBuilder()
                                .setHeader(wireHeader)
                                .setID(7)
                                .setTTL(60)
                                .build());
        Lease.Left left = new Lease.Left(header, 7, 50, 60, List.of(ByteText.toByteString("k")));
        String timeToLive = printed("protobuf", printer -> printer.leaseTimeToLive(left, true));
        assertThat(LeaseTimeToLiveResponse.parseFrom(ByteText.toByteString(timeToLive)))
                .isEqualTo(
                        LeaseTimeToLiveResponse.newBuilder()
                                .setHeader(wireHeader)
                                .setID(7)
                                .setTTL(50)
                                .setGrantedTTL(60)
                                .addKeys(ByteText.toByteString("k"))
                                .build());
        Lease.All all = new Lease.All(header, List.of(7L, 8L));
        String listed = printed("protobuf", printer -> printer.leases(all));
        assertThat(LeaseLeasesResponse.parseFrom(ByteText.toByteString(listed)))
                .isEqualTo(
                        LeaseLeasesResponse.newBuilder()
                                .setHeader(wireHeader)
                                .addLeases(LeaseStatus.newBuilder().setID(7))
                                .addLeases(LeaseStatus.newBuilder().setID(8))
                                .build());
    }

    private static String printed(Members members, String format) {
        return printed(format, printer -> printer.members(members));
    }

    private static String printed(String format, Consumer<ResultPrinter> print) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CommandConsole console =
                new CommandConsole(new ByteArrayInputStream(new byte[0]), out, out);
        print.accept(ResultPrinter.of(format, true, false, console));
        return out.toString(ISO_8859_1);
    }

    /** Every etcdctl flag is either accepted or rejected with a message that names it. */
    @Test
    void acceptsOrRejectsCompatibilityFlags() throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            Output accepted =
                    runAgainst(
                            server,
                            "get",
                            "a",
                            "--keepalive-time=3s",
                            "--keepalive-timeout=1s",
                            "--max-request-bytes=1000",
                            "--max-recv-bytes=1000",
                            "--insecure-discovery=false");
            assertThat(accepted).isEqualTo(new Output("", "", 0));
            Output debug = runAgainst(server, "--debug", "get", "a");
            assertThat(debug.err())
                    .contains("debug: [Subchannel", server.endpoint())
                    .doesNotContain("\tat ");
            Map<String, String> variables =
                    Map.of("ETCDCTL_DEBUG", "true", "ETCDCTL_ENDPOINTS", server.endpoint());
            assertThat(run(variables, "get", "a").err()).contains("debug: [Subchannel");
            assertThat(runAgainst(server, "get", "a", "-d", "example.com").err())
                    .isEqualTo(
                            "Error: --discovery-srv is not supported; list the servers with"
                                    + " --endpoints\n");
        }
        assertThat(run(Map.of("ETCDCTL_DISCOVERY_SRV", "example.com"), "get", "a").err())
                .contains("--discovery-srv is not supported");
    }

    @Test
    void memberListHonoursConsistencyFlag() throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            assertThat(runAgainst(server, "member", "list")).isEqualTo(new Output("", "", 0));
            assertThat(runAgainst(server, "member", "list", "--consistency=l").status()).isZero();
            assertThat(runAgainst(server, "member", "list", "--consistency=s").status()).isZero();
            assertThat(runAgainst(server, "member", "list", "--consistency=x").err())
                    .isEqualTo("Error: unknown consistency flag \"x\"\n");
            assertThat(server.memberLists)
                    .extracting(MemberListRequest::getLinearizable)
                    .containsExactly(true, true, false);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "disarm"})
    void alarmOutputIncludesHeader(String command) throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            assertThat(runAgainst(server, "alarm", command, "-w", "json").out())
                    .isEqualTo("{\"header\":{\"revision\":5}}\n");
            server.alarms =
                    List.of(
                            AlarmMember.newBuilder()
                                    .setMemberID(7)
                                    .setAlarm(AlarmType.NOSPACE)
                                    .build());
            assertThat(runAgainst(server, "alarm", command, "-w", "json").out())
                    .isEqualTo(
                            "{\"header\":{\"revision\":5},"
                                    + "\"alarms\":[{\"memberID\":7,\"alarm\":1}]}\n");
            assertThat(runAgainst(server, "alarm", command, "-w", "fields").out())
                    .isEqualTo(
                            """
                            "ClusterID" : 0
                            "MemberID" : 0
                            "Revision" : 5
                            "RaftTerm" : 0
                            "MemberID" : 7
                            "AlarmType" : NOSPACE

                            """);
            String wire = runAgainst(server, "alarm", command, "-w", "protobuf").out();
            AlarmResponse response = AlarmResponse.parseFrom(ByteText.toByteString(wire));
            assertThat(response.getHeader().getRevision()).isEqualTo(5);
            assertThat(response.getAlarmsList()).isEqualTo(server.alarms);
        }
    }

    @Test
    void reportsUnreachableEndpointOnce() throws Exception {
        Timeouts.shortThenGenerous(
                Duration.ofSeconds(3), CommandRunnerTest::assertReportsUnreachableEndpointOnce);
    }

    private static String timeoutFlag(Duration timeout) {
        return "--command-timeout=" + timeout.toMillis() + "ms";
    }

    private static void assertReportsUnreachableEndpointOnce(Duration timeout) {
        String endpoint = "127.0.0.1:" + FreePorts.free();
        Output run = run(Map.of("ETCDCTL_ENDPOINTS", endpoint), timeoutFlag(timeout), "get", "a");
        assertThat(run.out()).isEmpty();
        assertThat(run.err().lines())
                .hasSize(2)
                .first()
                .asString()
                .startsWith("warning: " + endpoint)
                .contains("Connection refused");
        assertThat(run.err()).endsWith("Error: context deadline exceeded\n");
        assertThat(run.status()).isEqualTo(1);
    }

    @Test
    void warnsOfUnknownWriteOutcome() throws Exception {
        String warning = "warning: the outcome is unknown; the request may have been applied\n";
        Timeouts.shortThenGenerous(
                Duration.ofSeconds(3),
                timeout -> {
                    try (FakeServer server = FakeServer.start(new Hang())) {
                        assertThat(runAgainst(server, "put", "a", "b", timeoutFlag(timeout)).err())
                                .contains(warning)
                                .endsWith("Error: context deadline exceeded\n");
                    }
                });
        Status timedOut = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
        try (FakeServer server = FakeServer.start(new Reject(timedOut))) {
            assertThat(runAgainst(server, "put", "a", "b").err())
                    .isEqualTo(warning + "Error: etcdserver: request timed out\n");
        }
    }

    @Test
    void rangeFlagSkipsDeleteDelay() throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            Output run = runAgainst(server, "del", "a", "c", "--range");
            assertThat(run.err()).doesNotContain("Warning");
            assertThat(runAgainst(server, "del", "a", "c").err())
                    .startsWith("Warning: Keys between \"a\" and \"c\" will be deleted.");
        }
    }

    /** etcdctl 3.4 transfers leadership first and only then rejects the format. */
    @Test
    void moveLeaderRejectsUnsupportedFormatBeforeSending() {
        for (String format : List.of("table", "fields")) {
            assertThat(run(Map.of(), "move-leader", "1", "-w", format))
                    .isEqualTo(
                            new Output(
                                    "",
                                    "Error: " + format + " not supported as output format\n",
                                    1));
        }
    }

    @Test
    void sendsDowngradeRequests() throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(5))) {
            assertThat(runAgainst(server, "downgrade", "validate", "3.5"))
                    .isEqualTo(
                            new Output("Downgrade validate success, cluster version 3.6\n", "", 0));
            assertThat(runAgainst(server, "downgrade", "enable", "3.5", "-w", "json").out())
                    .isEqualTo("{\"header\":{\"revision\":5},\"version\":\"3.6\"}\n");
            assertThat(runAgainst(server, "downgrade", "cancel", "-w", "fields").out())
                    .endsWith("\"Version\" : \"3.6\"\n");
            assertThat(runAgainst(server, "downgrade", "cancel", "-w", "protobuf").out())
                    .endsWith("\u0003" + "3.6");
            assertThat(runAgainst(server, "downgrade", "validate").err())
                    .isEqualTo("Error: TARGET_VERSION not provided\n");
            for (List<String> words : List.of(List.of("enable", "3.5"), List.of("cancel"))) {
                List<String> line = new ArrayList<>(words);
                line.addFirst("downgrade");
                line.add("extra");
                assertThat(runAgainst(server, line.toArray(String[]::new)).err())
                        .isEqualTo("Error: too many arguments\n");
            }
            assertThat(server.downgrades)
                    .extracting(DowngradeRequest::getAction, DowngradeRequest::getVersion)
                    .containsExactly(
                            tuple(DowngradeAction.VALIDATE, "3.5"),
                            tuple(DowngradeAction.ENABLE, "3.5"),
                            tuple(DowngradeAction.CANCEL, ""),
                            tuple(DowngradeAction.CANCEL, ""));
        }
    }

    @Test
    void reportsInvalidCommands() {
        assertThat(run(Map.of(), "endpoint", "bogus"))
                .isEqualTo(
                        new Output(
                                "",
                                """
                                Error: unknown command "bogus" for "jangada endpoint"
                                Run 'jangada endpoint --help' for usage.
                                """,
                                1));
        assertThat(run(Map.of(), "version").out()).endsWith("API version: 3.7\n");
        assertThat(run(Map.of(), "get", "a", "--command-timeout=0s").err())
                .contains("\"0s\" is not positive");
        assertThat(run(Map.of(), "user", "add", "--interactive").err())
                .contains("requires user name as its argument");
    }

    @Test
    void reportsClosedOutputAsError() throws Exception {
        assertFailsOnClosedOutput(Map.of(), "version");
    }

    /** Otherwise the lease of a reader that has exited would be renewed forever. */
    @Test
    void keepAliveStopsWhenOutputIsClosed() throws Exception {
        try (FakeLeaseServer server = FakeLeaseServer.start()) {
            assertFailsOnClosedOutput(
                    Map.of("ETCDCTL_ENDPOINTS", server.endpoint()), "lease", "keep-alive", "1234");
        }
    }

    private static void assertFailsOnClosedOutput(
            Map<String, String> environment, String... arguments) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        OutputStream closed =
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        throw new IOException("Broken pipe");
                    }
                };
        CommandConsole console =
                new CommandConsole(new ByteArrayInputStream(new byte[0]), closed, err);
        assertThat(CommandRunner.run(List.of(arguments), environment, console)).isEqualTo(1);
        assertThat(err.toString(ISO_8859_1)).contains("Broken pipe");
    }
}

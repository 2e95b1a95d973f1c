package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.sun.management.ThreadMXBean;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.jangadapb.SessionOpenResponse;
import io.jangada.api.v3electionpb.CampaignResponse;
import io.jangada.database.Commands;
import io.jangada.kv.Command;
import io.jangada.kv.Key;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Put;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.Outcome;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.auth.PermissionMatrix;
import io.jangada.server.support.GuardedEngine;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Makes the calls of {@code request-costs.txt} beside one and ten times the unrelated keys,
 * history, leases, watchers, sessions and users. It counts the engine's records and, for walks on
 * the heap, the bytes that the JVM allocates. Background work blurs both, so a cheap round beside
 * more data is compared with the median one before.
 */
@Isolated
final class UnrelatedDataTest {
    private static final int UNIT = 500;
    private static final int ROUNDS = 9;
    private static final int BATCH = 50;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private record Call(String name, String outcome, String request) {
        static Call parse(String line) {
            String[] parts = (line + " ").split(" ", 3);
            return new Call(parts[0], parts[1], parts[2].strip());
        }
    }

    private record Cost(long records, long bytes) {
        /** The records and the bytes that have this rank among the samples, lowest first. */
        static Cost ranked(List<Cost> samples, int rank) {
            return new Cost(
                    samples.stream().mapToLong(Cost::records).sorted().toArray()[rank],
                    samples.stream().mapToLong(Cost::bytes).sorted().toArray()[rank]);
        }

        /**
         * The margin is 18 bytes for each added key; background work often adds 70 KB to a call.
         */
        boolean exceeds(Cost before) {
            return records > before.records + 32 || bytes > before.bytes + 80_000;
        }
    }

    private final Map<String, MethodDescriptor<?, ?>> methods = new HashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private TestMember member;
    private GuardedEngine engine;
    private Channel channel;
    private String token;
    private int round;
    private long created;
    private String session = "";

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        member = TestMember.start(directory, "--bcrypt-cost=4");
        engine = new GuardedEngine(member);
        engine.cold = false;
        member.enableAuth();
        token = PermissionMatrix.token(member.channel(), "root", "secret");
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        channel =
                ClientInterceptors.intercept(
                        member.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
        for (var method : member.services().methods()) {
            methods.put(method.name().replaceAll(".*[.]", ""), method.descriptor());
        }
    }

    @AfterEach
    void stop() {
        http.close();
        member.close();
    }

    private static List<Call> listedCalls() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/request-costs.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(Call::parse)
                .toList();
    }

    @Test
    void listsEveryRpc() throws Exception {
        assertThat(listedCalls()).extracting(Call::name).containsAll(methods.keySet());
    }

    @Test
    @Tag("long")
    void onlyWalksCostMoreBesideTenTimesTheData() throws Exception {
        List<Call> calls = new ArrayList<>(listedCalls());
        calls.removeIf(call -> call.outcome.equals("WALKS"));
        // Two known walks show that both counts would notice one.
        Call onDisk = Call.parse("Maintenance/HashKV OK");
        Call onHeap = Call.parse("Auth/UserList OK");
        calls.addAll(List.of(onDisk, onHeap));

        addUnrelated(0, UNIT);
        Map<Call, Cost> few = measure(calls, ROUNDS / 2);
        addUnrelated(UNIT, 10 * UNIT);
        Map<Call, Cost> many = measure(calls, 1);

        assertThat(requireNonNull(many.get(onDisk)).records).isGreaterThan(10 * UNIT);
        many.entrySet()
                .removeIf(each -> !each.getValue().exceeds(requireNonNull(few.get(each.getKey()))));
        few.keySet().retainAll(many.keySet());
        assertThat(many).as("costs that grew from %s", few).containsOnlyKeys(onDisk, onHeap);
    }

    private void addUnrelated(int from, int to) throws Exception {
        for (int first = from; first < to; first += BATCH) {
            List<CompletableFuture<?>> outcomes = new ArrayList<>();
            for (int i = first; i < first + BATCH; i++) {
                for (Bytes command : unrelatedCommands(i)) {
                    outcomes.add(
                            member.replica()
                                    .node()
                                    .propose(Commands.withCaller(Caller.MEMBER, command)));
                }
                outcomes.add(member.replica().node().openSession(Duration.ofHours(1)));
            }
            assertThat(outcomes)
                    .map(CompletableFuture::join)
                    .allMatch(each ->
                            each instanceof Outcome.Applied<?>
                                    || each instanceof OpenSessionOutcome.Opened);
        }
        assertThat(member.replica().store().keys()).isEqualTo(to + 1);
        var watch = WatchGrpc.newBlockingV2Stub(channel).watch();
        for (int i = from; i < to; i++) {
            String end = List.of("", "w" + i + "0", "w" + i + "/z").get(i % 3);
            watch.write(
                    TextFormat.parse(
                            "create_request { key: 'w%d/' range_end: '%s' }".formatted(i, end),
                            WatchRequest.class));
            assertThat(requireNonNull(watch.read(1, TimeUnit.MINUTES)).getCanceled()).isFalse();
        }
    }

    private static List<Bytes> unrelatedCommands(int number) {
        long lease = 100L + number;
        Key key = Key.of((number % 2 == 0 ? "a" : "z") + number);
        List<Bytes> commands = new ArrayList<>();
        for (Command command :
                List.<Command>of(
                        new LeaseGrant(lease, 90_000),
                        new Put(key, Value.EMPTY, lease, false, false, false),
                        Put.of(Key.of("hot"), Value.EMPTY))) {
            commands.add(Commands.encode(command, 1L << 30));
        }
        if (number % 5 == 0) {
            commands.add(Commands.encode(new AuthCommand.AddUser("user" + number, "")));
        }
        if (number % 50 == 0) {
            commands.add(Commands.encode(new AuthCommand.AddRole("user" + number)));
        }
        return commands;
    }

    private Map<Call, Cost> measure(List<Call> calls, int rank) throws Exception {
        Map<Call, List<Cost>> samples = new HashMap<>();
        for (int i = 0; i < ROUNDS; i++) {
            round++;
            Map<Call, String> unexpected = new HashMap<>();
            for (Call call : calls) {
                long records = engine.recordsRead();
                long bytes = THREADS.getTotalThreadAllocatedBytes();
                String outcome =
                        call.name.startsWith("/")
                                ? callRoute(call)
                                : callRpc(requireNonNull(methods.get(call.name)), call.request);
                samples.computeIfAbsent(call, _ -> new ArrayList<>())
                        .add(
                                new Cost(
                                        engine.recordsRead() - records,
                                        THREADS.getTotalThreadAllocatedBytes() - bytes));
                if (!outcome.equals(call.outcome)) {
                    unexpected.put(call, outcome);
                }
            }
            assertThat(unexpected).isEmpty();
        }
        Map<Call, Cost> costs = new HashMap<>();
        samples.forEach((call, all) -> costs.put(call, Cost.ranked(all, rank)));
        return costs;
    }

    private String callRoute(Call call) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + member.address().getPort() + call.name);
        var request =
                HttpRequest.newBuilder(uri).headers("authorization", token, "jangada-console", "1");
        if (!call.request.isEmpty()) {
            request.POST(HttpRequest.BodyPublishers.ofString(call.request));
        }
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == 200 ? "OK" : response.body();
    }

    private String callRpc(MethodDescriptor<?, ?> method, String template) throws Exception {
        var schema =
                ((ProtoMethodDescriptorSupplier) requireNonNull(method.getSchemaDescriptor()))
                        .getMethodDescriptor();
        Message.Builder request = DynamicMessage.newBuilder(schema.getInputType());
        TextFormat.merge(
                template.replace("$round", Integer.toString(round))
                        .replace("$revision", Long.toString(member.replica().store().revision()))
                        .replace("$created", Long.toString(created))
                        .replace("$session", session),
                request);
        var marshaller = ProtoUtils.<Message>marshaller(Empty.getDefaultInstance());
        var call =
                ClientCalls.blockingBidiStreamingCall(
                        channel,
                        method.toBuilder(marshaller, marshaller)
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
        try {
            call.write(request.build());
            call.halfClose();
            ByteString response = requireNonNull(call.read(1, TimeUnit.MINUTES)).toByteString();
            switch (schema.getName()) {
                case "Campaign" ->
                        created = CampaignResponse.parseFrom(response).getLeader().getRev();
                case "Open" -> session = SessionOpenResponse.parseFrom(response).getID();
                default -> {}
            }
            return "OK";
        } catch (StatusException refused) {
            return refused.getStatus().getCode().name();
        } finally {
            call.cancel("the first response has come", null);
        }
    }
}

package io.jangada.server.etcd.watch;

import static io.jangada.testing.server.SessionCalls.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.client.Client;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.kv.Command;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.server.etcd.state.StateCosts;
import io.jangada.server.gateway.GatewayWebSocketTest;
import io.jangada.server.support.GuardedEngine;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.server.SessionCalls;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Watches, leases, locks and elections on the engine, with the limits of a heap of 32 MiB. No event
 * loop waits for the disk, and no pin or memory is left behind.
 */
@Tag("long")
final class WatchesOnDiskTest {
    private static final String VALUE = "v".repeat(100_000);
    private static final int KEYS = 60;
    private static final String JSON_WATCH =
            "{\"create_request\":{\"key\":\"ay8=\",\"range_end\":\"azA=\",\"prev_kv\":true}}";

    private static final MemoryBudget BUDGET = MemoryBudget.ofHeap(32 << 20);

    @TempDir private static Path directory;
    private static TestMember member;
    private static GuardedEngine engine;

    private ManagedChannel channel;

    @BeforeEach
    void connect() {
        channel =
                NettyChannelBuilder.forAddress(member.address())
                        .usePlaintext()
                        .flowControlWindow(1 << 16)
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
    }

    @BeforeAll
    static void start() throws Exception {

        member = TestMember.start(BUDGET, directory);
        engine = new GuardedEngine(member);
    }

    @AfterAll
    static void stop() {

        member.close();
    }

    @AfterEach
    void leavesNothingBehind() throws Exception {
        engine.failing = false;
        channel.shutdownNow();
        engine.close();
        MetricsScrape.await(member, "jangada_watch_memory_bytes", 0);
        engine.awaitNoPins();
        apply(DeleteRange.of(KeyRange.ALL));
    }

    private static CompletableFuture<Outcome<?>> propose(TestMember to, Command command) {
        CompletableFuture<Outcome<?>> outcome = new CompletableFuture<>();
        to.replica().propose(Caller.ANONYMOUS, command, outcome::complete);
        return outcome;
    }

    private static void apply(Command command) {
        assertThat(propose(member, command).join()).isInstanceOf(Outcome.Applied.class);
    }

    private static void fill(int keys, String value, long lease) {
        int perTxn = value.isEmpty() ? 1000 : 5;
        for (int first = 0; first < keys; first += perTxn) {
            List<Operation> puts = new ArrayList<>();
            for (int i = first; i < first + perTxn; i++) {
                puts.add(
                        new Put(
                                Key.of("k/" + (100_000 + i)),
                                Value.of(value),
                                lease,
                                false,
                                false,
                                false));
            }
            apply(new Txn(List.of(), puts, List.of()));
        }
    }

    private static WatchCreateRequest.Builder prefix(String prefix) {
        return WatchCreateRequest.newBuilder()
                .setKey(text(prefix + "/"))
                .setRangeEnd(text(prefix + "0"))
                .setPrevKv(true);
    }

    private BlockingClientCall<WatchRequest, WatchResponse> watch(WatchCreateRequest.Builder create)
            throws Exception {
        var call = WatchGrpc.newBlockingV2Stub(channel).watch();
        assertThat(create(call, create).getCanceled()).isFalse();
        return call;
    }

    private static WatchResponse create(
            BlockingClientCall<WatchRequest, WatchResponse> call, WatchCreateRequest.Builder create)
            throws Exception {
        assertThat(call.write(WatchRequest.newBuilder().setCreateRequest(create).build())).isTrue();
        return next(call);
    }

    private static <T> T next(BlockingClientCall<?, T> call) throws Exception {
        return call.read(1, TimeUnit.MINUTES);
    }

    private static <B extends Message.Builder> B parse(String json, B builder) throws Exception {
        JsonFormat.parser().merge(json, builder);
        return builder;
    }

    private static WatchResponse parseResult(String line) throws Exception {
        String result = line.substring("{\"result\":".length(), line.length() - 1);
        return parse(result, WatchResponse.newBuilder()).build();
    }

    @Test
    void largeRevisionArrivesWholeInFragmentsAndAsJsonBeforeTheNext() throws Exception {
        fill(KEYS, VALUE, 0);
        var whole = watch(prefix("k"));
        var fragmented = watch(prefix("k").setFragment(true));
        var other = watch(prefix("other"));
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        String authority = "127.0.0.1:" + member.address().getPort();
        var lines =
                http.send(
                                HttpRequest.newBuilder(
                                                URI.create("http://" + authority + "/v3/watch"))
                                        .POST(HttpRequest.BodyPublishers.ofString(JSON_WATCH))
                                        .build(),
                                HttpResponse.BodyHandlers.ofLines())
                        .body()
                        .iterator();
        assertThat(lines.next()).contains("created");
        var messages = new GatewayWebSocketTest.MessageCollector();
        http.newWebSocketBuilder()
                .buildAsync(URI.create("ws://" + authority + "/v3/watch"), messages)
                .join()
                .sendText(JSON_WATCH, true)
                .join();
        assertThat(messages.next()).contains("created");
        var readers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            var json = readers.submit(() -> List.of(lines.next(), lines.next()));
            var fragments =
                    readers.submit(() -> {
                        List<WatchResponse> parts = new ArrayList<>();
                        do {
                            parts.add(next(fragmented));
                        } while (parts.getLast().getFragment());
                        return parts;
                    });
            var first = readers.submit(() -> next(whole));
            apply(DeleteRange.of(KeyRange.prefix(Key.of("k/"))));
            apply(Put.of(Key.of("k/next"), Value.EMPTY));
            apply(Put.of(Key.of("other/a"), Value.EMPTY));
            assertThat(next(other).getEventsCount()).isOne();

            List<Event> events = first.get().getEventsList();
            assertThat(events.size()).isEqualTo(KEYS);
            assertThat(
                            events.stream()
                                    .allMatch(each ->
                                            each.getPrevKv().getValue().equals(text(VALUE))))
                    .isTrue();
            assertThat(fragments.get().stream().map(WatchResponse::getSerializedSize))
                    .hasSize(3)
                    .allMatch(size -> size < 2 << 20);
            assertThat(
                            fragments.get().stream()
                                    .flatMap(part -> part.getEventsList().stream())
                                    .toList()
                                    .equals(events))
                    .isTrue();
            assertThat(parseResult(json.get().getFirst()).equals(first.get())).isTrue();
            assertThat(parseResult(messages.next()).equals(first.get())).isTrue();

            List<Event> following = next(whole).getEventsList();
            assertThat(following).hasSize(1);
            assertThat(next(fragmented).getEventsList()).isEqualTo(following);
            assertThat(parseResult(json.get().getLast()).getEventsList()).isEqualTo(following);
            assertThat(parseResult(messages.next()).getEventsList()).isEqualTo(following);
        } finally {
            readers.shutdownNow();
            http.shutdownNow();
        }
    }

    /**
     * The stalled client holds the last memory for responses, and does not even read its socket.
     */
    @Test
    void stalledJsonClientMakesRoomForAnother() throws Exception {
        fill(2 * KEYS, VALUE.repeat(2), 0);
        MemoryAccount memory = member.memory();
        try (Socket stalled = new Socket();
                Reservation rest = memory.newClient().newReservation(MemoryKind.RESPONSES)) {
            stalled.setReceiveBufferSize(4096);
            stalled.connect(member.address());
            stalled.getOutputStream()
                    .write(
                            "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                                    .formatted(JSON_WATCH.length(), JSON_WATCH)
                                    .getBytes(StandardCharsets.UTF_8));
            var in =
                    new BufferedReader(
                            new InputStreamReader(
                                    stalled.getInputStream(), StandardCharsets.UTF_8));
            while (!in.readLine().contains("created")) {}
            apply(DeleteRange.of(KeyRange.prefix(Key.of("k/"))));
            Await.until(
                    "the events are being sent",
                    () -> memory.usedBytes(MemoryKind.RESPONSES) > 256 << 10);
            rest.forceResize(memory.freeBytes(MemoryKind.RESPONSES));

            var late = watch(prefix("k").setStartRevision(member.replica().store().revision()));
            assertThat(next(late).getEventsCount()).isEqualTo(2 * KEYS);
            rest.clear();
            channel.shutdownNow();
            MetricsScrape.await(member, "jangada_watch_memory_bytes", 0);
        }
    }

    @Test
    void leaseWithManyKeysIsListedAndRevoked() throws Exception {
        int keys = 40_000;
        LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
        long id = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build()).getID();
        fill(keys, "", id);
        apply(Put.of(Key.of("k/100007"), Value.EMPTY));

        List<ByteString> listed =
                leases.leaseTimeToLive(
                                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build())
                        .getKeysList();
        assertThat(listed.size()).isEqualTo(keys - 1);
        assertThat(listed.subList(6, 8)).containsExactly(text("k/100006"), text("k/100008"));
        String json =
                RawCalls.json(
                                member,
                                "/v3/lease/timetolive",
                                "{\"ID\":\"" + id + "\",\"keys\":true}")
                        .body();
        assertThat(parse(json, LeaseTimeToLiveResponse.newBuilder()).getKeysList().equals(listed))
                .isTrue();

        var watcher = watch(prefix("k"));
        var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
        assertThat(
                        next(watcher).getEventsList().stream()
                                .map(event -> event.getKv().getKey())
                                .toList()
                                .equals(listed))
                .isTrue();
    }

    @Test
    void refusesWatchersAndCallsBeyondTheirShare() throws Exception {
        var stream = watch(prefix("k"));
        // These fill the share to less than one watcher.
        WatchResponse refused = WatchResponse.getDefaultInstance();
        for (int size = 1 << 20; size > 0; size /= refused.getCanceled() ? 2 : 1) {
            refused =
                    create(stream, WatchCreateRequest.newBuilder().setKey(text("w".repeat(size))));
        }
        assertThat(refused.getCancelReason())
                .contains("ResourceExhausted", "--memory-budget-bytes");
        assertThatThrownBy(() -> next(WatchGrpc.newBlockingV2Stub(channel).watch()))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() ->
                        LockGrpc.newBlockingStub(channel)
                                .lock(LockRequest.newBuilder().setName(text("l")).build()))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() ->
                        ElectionGrpc.newBlockingStub(channel)
                                .observe(LeaderRequest.newBuilder().setName(text("e")).build())
                                .next())
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");

        fill(5, "v", 0);
        assertThat(next(stream).getEventsCount()).isEqualTo(5);
    }

    @Test
    void failedEngineEndsCallsAndNoThread() throws Exception {
        // New events come from the write buffer, but these previous values have left it.
        fill(5, "v".repeat(200_000), 0);
        var stream = watch(prefix("k").setPrevKv(true));
        LockRequest lock = LockRequest.newBuilder().setName(text("lock")).build();
        LeaderRequest leader = LeaderRequest.newBuilder().setName(text("e")).build();
        engine.failing = true;
        fill(5, "v", 0);
        long written = member.replica().store().revision();
        assertThatThrownBy(() -> next(stream)).hasMessageStartingWith("UNAVAILABLE");
        assertThatThrownBy(() -> LockGrpc.newBlockingStub(channel).lock(lock))
                .hasMessageStartingWith("UNAVAILABLE");
        assertThatThrownBy(() -> ElectionGrpc.newBlockingStub(channel).observe(leader).next())
                .hasMessageStartingWith("UNAVAILABLE");

        engine.failing = false;
        var again = watch(prefix("k").setStartRevision(written));
        assertThat(next(again).getEventsCount()).isPositive();
    }

    @Test
    void observerReadsTheLeaderAgainAfterALargeRevision() throws Exception {
        ElectionGrpc.ElectionBlockingStub election = ElectionGrpc.newBlockingStub(channel);
        CampaignRequest.Builder campaign = CampaignRequest.newBuilder().setName(text("k"));
        var _ = election.campaign(campaign.setValue(text("first")).build());
        var leaders = election.observe(LeaderRequest.newBuilder().setName(text("k")).build());
        assertThat(leaders.next().getKv().getValue()).isEqualTo(text("first"));
        fill(40_000, "", 0);
        apply(DeleteRange.of(KeyRange.prefix(Key.of("k/"))));
        var _ = election.campaign(campaign.setValue(text("second")).build());
        assertThat(leaders.next().getKv().getValue()).isEqualTo(text("second"));
    }

    @Test
    void refusesLeasesBeyondTheirShareButAnswersARetry(@TempDir Path other) throws Exception {

        MemoryBudget small = MemoryBudget.ofHeap(8 << 20);
        long limit =
                MemoryAccount.of(small, 2 << 20).bytesMax(MemoryKind.STATE) / StateCosts.LEASE_BYTES
                        + 1;
        try (TestMember full = TestMember.start(small, other);
                GuardedEngine _ = new GuardedEngine(full)) {
            LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(full.channel());
            LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(3600).build();
            String session = SessionCalls.open(full.channel(), 0);
            var first = LeaseGrpc.newBlockingStub(SessionCalls.attempt(full.channel(), session, 1));
            long revoked = first.leaseGrant(grant).getID();
            var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(revoked).build());
            long last = leases.leaseGrant(grant).getID();
            // Another member, which has a larger heap, may have proposed these.
            for (long id = 1; full.replica().store().leaseCount() < limit; ) {
                List<CompletableFuture<?>> grants = new ArrayList<>();
                for (long left = Math.min(500, limit - full.replica().store().leaseCount());
                        left > 0;
                        left--) {
                    grants.add(propose(full, new LeaseGrant(id++, 3600)));
                }
                grants.forEach(CompletableFuture::join);
            }

            assertThatThrownBy(() -> leases.leaseGrant(grant))
                    .hasMessageStartingWith("RESOURCE_EXHAUSTED: etcdserver: too many leases")
                    .hasMessageContaining("--memory-budget-bytes");
            assertThatThrownBy(() ->
                            LockGrpc.newBlockingStub(full.channel())
                                    .lock(LockRequest.newBuilder().setName(text("l")).build()))
                    .hasMessageContaining("too many leases");
            assertThat(first.leaseGrant(grant).getID()).isEqualTo(revoked);
            var second =
                    LeaseGrpc.newBlockingStub(SessionCalls.attempt(full.channel(), session, 2));
            SessionCalls.Rejection rejection =
                    SessionCalls.Rejection.of(() -> second.leaseGrant(grant));
            assertThat(rejection.status()).contains("too many leases");
            assertThat(rejection.trailers()).containsKey("jangada-recorded");

            assertThat(leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount())
                    .isEqualTo(limit);
            var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(last).build());
            // The other state, and what is kept free for it, takes the room of some leases.
            LongStream.rangeClosed(1, 500)
                    .mapToObj(id -> propose(full, new LeaseRevoke(id, 0)))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(leases.leaseGrant(grant).getTTL()).isEqualTo(3600);
        }
    }

    @Test
    void permissionsForLeasesAndLocksAreCheckedOffTheEventLoop(@TempDir Path other)
            throws Exception {
        try (TestMember secured = TestMember.start(BUDGET, other, "--bcrypt-cost=4");
                GuardedEngine _ = new GuardedEngine(secured);
                Client root = secured.client().build()) {
            long own = root.grantLease(3600).id();
            long foreign = root.grantLease(3600).id();
            propose(secured, new Put(Key.of("bob"), Value.EMPTY, foreign, false, false, false))
                    .join();
            root.users().add("alice", "secret");
            root.users().addRole("own");
            root.users()
                    .grant(
                            "own",
                            new Permission(Range.prefix("alice/"), Permission.Type.READWRITE));
            root.users().grantRole("alice", "own");
            secured.enableAuth();
            String token =
                    AuthGrpc.newBlockingStub(secured.channel())
                            .authenticate(
                                    AuthenticateRequest.newBuilder()
                                            .setName("alice")
                                            .setPassword("secret")
                                            .build())
                            .getToken();
            Channel alice = SessionCalls.withHeaders(secured.channel(), "token", token);

            ByteString key =
                    LockGrpc.newBlockingStub(alice)
                            .lock(
                                    LockRequest.newBuilder()
                                            .setName(text("alice/l"))
                                            .setLease(own)
                                            .build())
                            .getKey();
            LeaderRequest name = LeaderRequest.newBuilder().setName(text("alice/l")).build();
            assertThat(ElectionGrpc.newBlockingStub(alice).leader(name).getKv().getKey())
                    .isEqualTo(key);
            assertThat(ElectionGrpc.newBlockingStub(alice).observe(name).next().getKv().getKey())
                    .isEqualTo(key);
            LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(alice);
            LeaseTimeToLiveRequest.Builder keys = LeaseTimeToLiveRequest.newBuilder().setKeys(true);
            assertThat(leases.leaseTimeToLive(keys.setID(own).build()).getKeysList())
                    .containsExactly(key);
            assertThatThrownBy(() -> leases.leaseTimeToLive(keys.setID(foreign).build()))
                    .hasMessageStartingWith("PERMISSION_DENIED");
            assertThatThrownBy(() -> leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()))
                    .hasMessageStartingWith("PERMISSION_DENIED");
            var renewals = LeaseGrpc.newBlockingV2Stub(alice).leaseKeepAlive();
            assertThat(renewals.write(LeaseKeepAliveRequest.newBuilder().setID(own).build()))
                    .isTrue();
            assertThat(next(renewals).getTTL()).isEqualTo(3600);
            assertThat(renewals.write(LeaseKeepAliveRequest.newBuilder().setID(foreign).build()))
                    .isTrue();
            assertThatThrownBy(() -> next(renewals)).hasMessageStartingWith("PERMISSION_DENIED");
        }
    }
}

package io.jangada.e2e.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.http.Transfer;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.testing.Await;
import io.jangada.testing.Sampling;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Puts loads on every route of a member beside a well-behaved client, and then checks the memory
 * account.
 */
final class EveryRouteScenario {
    /** Together, the values are more than the kernel buffers for a client that does not read. */
    private static final int STORED_KEYS = 6;

    private static final int STORED_VALUE_BYTES = 1 << 20;

    /** Long enough for the member to end some stalled calls, and to admit others in their place. */
    private static final Duration STALL = Duration.ofSeconds(Transfer.STEP_SECONDS_MAX + 2);

    private final SmallestMember member;
    private final WellBehavedClient client;
    private final List<Route> routes;
    private final RequestGenerator protobuf;
    private final RequestGenerator json;
    private final AtomicLong callCount = new AtomicLong();

    interface Script {
        void run(EveryRouteScenario scenario) throws Exception;
    }

    private EveryRouteScenario(
            SmallestMember member, WellBehavedClient client, List<Route> routes) {
        this.member = member;
        this.client = client;
        this.routes = routes;
        long accountBytes = MetricsScraper.read(member.endpoint(), "jangada_memory_account_bytes");
        int elementsMax = Math.toIntExact(RequestCost.elementsGuaranteed(accountBytes));
        protobuf = new RequestGenerator(RequestEncoding.PROTOBUF, elementsMax);
        json = new RequestGenerator(RequestEncoding.JSON, elementsMax);
    }

    /** Returns what was counted during {@code script}. */
    static Map<String, Long> run(SmallestMember member, Script script) throws Exception {
        Map<String, Long> counts = new TreeMap<>();
        Map<MemoryKind, Long> before = member.usedBytes();
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(member.endpoint()).usePlaintext().build();
        try {
            createState(channel);
            try (WellBehavedClient client = new WellBehavedClient(channel)) {
                EveryRouteScenario scenario =
                        new EveryRouteScenario(member, client, RouteTable.read(channel));
                scenario.assertEveryRouteExists();
                script.run(scenario);
                client.assertServedFor(Duration.ZERO);
                counts.putAll(client.counts());
                counts.put("routes", (long) scenario.routes.size());
                counts.put("calls", scenario.callCount.get());
            }
            deleteState(channel);
        } finally {
            channel.shutdownNow();
        }
        assertAccountReturnsTo(before, member);
        counts.put("MiB resident", Math.ceilDiv(member.peakResidentBytes(), 1 << 20));
        return counts;
    }

    private static void createState(ManagedChannel channel) {
        var _ =
                LeaseGrpc.newBlockingStub(channel)
                        .leaseGrant(
                                LeaseGrantRequest.newBuilder()
                                        .setID(RequestGenerator.LEASE)
                                        .setTTL(Duration.ofDays(1).toSeconds())
                                        .build());
        PutRequest.Builder put =
                PutRequest.newBuilder().setValue(RequestGenerator.letters(STORED_VALUE_BYTES));
        for (int i = 0; i < STORED_KEYS; i++) {
            put.setKey(ByteString.copyFromUtf8(RequestGenerator.STORED_PREFIX + i));
            var _ = KVGrpc.newBlockingStub(channel).put(put.build());
        }
    }

    /** The other leases and the sessions expire by themselves. */
    private static void deleteState(ManagedChannel channel) {
        var _ =
                LeaseGrpc.newBlockingStub(channel)
                        .leaseRevoke(
                                LeaseRevokeRequest.newBuilder()
                                        .setID(RequestGenerator.LEASE)
                                        .build());
        var auth = AuthGrpc.newBlockingStub(channel);
        for (String user : auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
            var _ = auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(user).build());
        }
        for (String role : auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
            var _ = auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role).build());
        }
    }

    /** The use may end lower, since a reading can count the connection of the one before it. */
    private static void assertAccountReturnsTo(
            Map<MemoryKind, Long> before, SmallestMember member) {
        Map<MemoryKind, Long> excess = new TreeMap<>();
        boolean _ =
                Await.within(
                        Await.TIMEOUT,
                        () -> {
                            member.usedBytes()
                                    .forEach((kind, bytes) -> {
                                        assertThat(bytes).as("bytes of %s", kind).isNotNegative();
                                        excess.put(kind, bytes - before.getOrDefault(kind, 0L));
                                    });
                            excess.values().removeIf(bytes -> bytes <= 0);
                            return excess.isEmpty();
                        });
        assertThat(excess).as("bytes that were never released").isEmpty();
    }

    /** Guards the test itself, whose calls would show nothing if they missed their routes. */
    private void assertEveryRouteExists() {
        List<RouteCall> calls = shortCalls(RouteCall.Behavior.COMPLETES);
        complete(calls);
        assertThat(calls)
                .noneMatch(call ->
                        call.outcome()
                                .getNow("")
                                .matches(
                                        "(?s)HTTP 40[35].*|.*(Not Found|unknown"
                                                + " (method|service)|Invalid protobuf).*"));
        assertThat(
                        calls.stream()
                                .filter(EveryRouteScenario::isServed)
                                .map(call -> call.route().transport()))
                .contains(Route.Transport.values());
    }

    /** Also guards the test: the member does execute the largest requests, on each transport. */
    void assertLargestTransactionIsServed() {
        for (Route route : routes) {
            if (route.requestType().getName().equals("TxnRequest")) {
                Await.sparingly(
                        route + " serves its largest request",
                        () -> {
                            RouteCall call =
                                    RouteLoad.LARGEST_REQUEST
                                            .calls(route, generator(route))
                                            .getFirst();
                            complete(List.of(call));
                            return isServed(call);
                        });
            }
        }
    }

    private static boolean isServed(RouteCall call) {
        return call.outcome().getNow("").equals(RouteCall.OK);
    }

    /** Starts a short request on every route, and never finishes it. */
    RouteCalls stallShortRequests() {
        return start(shortCalls(RouteCall.Behavior.WITHHOLDS_LAST_BYTE));
    }

    private List<RouteCall> shortCalls(RouteCall.Behavior behavior) {
        return routes.stream()
                .map(route ->
                        new RouteCall(
                                route,
                                route.frame(
                                        generator(route)
                                                .ordinary(
                                                        route.requestType(),
                                                        RequestGenerator.Reads.LITTLE)),
                                behavior))
                .toList();
    }

    /** Puts {@code load} on each route once. Several threads may call this at the same time. */
    void apply(RouteLoad load) {
        List<Route> loaded = routesFor(load);
        for (int first = 0; first < loaded.size(); first += load.routesAtOnce) {
            List<Route> group =
                    loaded.subList(first, Math.min(loaded.size(), first + load.routesAtOnce));
            List<RouteCall> calls =
                    group.stream()
                            .flatMap(route -> load.calls(route, generator(route)).stream())
                            .toList();
            try (RouteCalls running = start(calls)) {
                if (load.behavior == RouteCall.Behavior.COMPLETES) {
                    client.assertServedFor(Duration.ZERO);
                    running.awaitOutcomes();
                } else {
                    client.assertServedFor(STALL);
                }
            } catch (Exception | AssertionError failure) {
                throw new AssertionError(load + " on " + group, failure);
            }
        }
    }

    /**
     * All transports share the services, so the sample for a costly load has every method once, and
     * transactions and a few others on each other transport.
     */
    private List<Route> routesFor(RouteLoad load) {
        Set<Route> sample = new HashSet<>();
        for (Route.Transport transport : Route.Transport.values()) {
            boolean all =
                    transport == Route.Transport.GRPC
                            || load.behavior != RouteCall.Behavior.COMPLETES;
            sample.addAll(
                    Sampling.every(
                            all ? 1 : 6,
                            routes.stream()
                                    .filter(route -> route.transport() == transport)
                                    .sorted(Comparator.comparing(Route::path))
                                    .toList()));
        }
        return routes.stream()
                .filter(route -> sample.contains(route) || route.path().endsWith("/txn"))
                .toList();
    }

    private void complete(List<RouteCall> calls) {
        try (RouteCalls running = start(calls)) {
            running.awaitOutcomes();
        }
    }

    private RouteCalls start(List<RouteCall> calls) {
        callCount.addAndGet(calls.size());
        return new RouteCalls(member.address(), calls);
    }

    private RequestGenerator generator(Route route) {
        return route.transport() == Route.Transport.GRPC ? protobuf : json;
    }
}

package io.jangada.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.BlockingClientCall;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthCheckResponse;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.frontend.TestHttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** What the calls that stay open hold of a member's memory, and how they fare when it is full. */
public final class OpenCallsTest {
    private static final ByteString NAME = ByteString.copyFromUtf8("name");
    private static final ByteString LARGE = ByteString.copyFrom(new byte[100 << 10]);
    private static final WatchRequest CREATE =
            WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(NAME))
                    .build();

    private final List<Reservation> taken = new ArrayList<>();
    private TestMember member;
    private MemoryAccount memory;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        member = TestMember.start(directory);
        memory = member.memory();
    }

    @AfterEach
    void everythingIsReleased() {
        try {
            taken.forEach(Reservation::close);
            member.channel().shutdownNow();
            awaitUnused(
                    MemoryKind.STREAMS,
                    MemoryKind.RESERVE,
                    MemoryKind.CALLS,
                    MemoryKind.EVENTS,
                    MemoryKind.RESPONSES);
        } finally {
            member.close();
        }
    }

    private void fill(MemoryKind... kinds) {
        for (MemoryKind kind : kinds) {
            taken.add(memory.newClient().newReservation(kind));
            taken.getLast().forceResize(2 * memory.totalBytes());
        }
    }

    private void awaitUnused(MemoryKind... kinds) {
        for (MemoryKind kind : kinds) {
            Await.until(kind + " is released", () -> memory.usedBytes(kind) == 0);
        }
    }

    private static <A> A next(BlockingClientCall<?, A> call) throws Exception {
        return Objects.requireNonNull(call.read(1, TimeUnit.MINUTES));
    }

    private long grant() {
        return LeaseGrpc.newBlockingStub(member.channel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
    }

    private CampaignRequest campaign() {
        return CampaignRequest.newBuilder().setName(NAME).setValue(LARGE).setLease(grant()).build();
    }

    private BlockingClientCall<?, LeaderResponse> observe() {
        return ElectionGrpc.newBlockingV2Stub(member.channel())
                .observe(LeaderRequest.newBuilder().setName(NAME).build());
    }

    @Test
    void idleCallsHoldNothingThatOthersWaitFor() throws Exception {
        var elections = ElectionGrpc.newFutureStub(member.channel());
        long won = elections.campaign(campaign()).get().getHeader().getRevision();
        var second = elections.campaign(campaign());
        Await.until("the second candidate waits", () -> member.replica().store().revision() > won);
        assertThat(next(observe()).getKv().getValue()).isEqualTo(LARGE);
        var watch = WatchGrpc.newBlockingV2Stub(member.channel()).watch();
        watch.write(CREATE);
        assertThat(next(watch).getCreated()).isTrue();
        var renewals = LeaseGrpc.newBlockingV2Stub(member.channel()).leaseKeepAlive();
        renewals.write(LeaseKeepAliveRequest.newBuilder().setID(grant()).build());
        assertThat(next(renewals).getTTL()).isPositive();
        var health = HealthGrpc.newBlockingV2Stub(member.channel());
        for (int i = 0; i < 1100; i++) {
            assertThat(next(health.watch(HealthCheckRequest.getDefaultInstance())).getStatus())
                    .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        }

        awaitUnused(MemoryKind.CALLS, MemoryKind.REQUESTS, MemoryKind.RESPONSES, MemoryKind.EVENTS);
        assertThat(second.isDone()).isFalse();
    }

    @Test
    void leasesAreRenewedWhenOnlyTheReserveIsLeft() throws Exception {
        var request = LeaseKeepAliveRequest.newBuilder().setID(grant()).build();
        List<CallSlot> slots = TestHttpServer.takeAllSlots(memory);
        fill(
                MemoryKind.STREAMS,
                MemoryKind.CALLS,
                MemoryKind.BACKLOG,
                MemoryKind.UPLOADS,
                MemoryKind.REQUESTS,
                MemoryKind.RESPONSES);
        var renewals = LeaseGrpc.newBlockingV2Stub(member.channel()).leaseKeepAlive();
        renewals.write(request);
        assertThat(next(renewals).getTTL()).isPositive();
        long streamBytes = memory.usedBytes(MemoryKind.RESERVE);
        for (int i = 0; i < 2000; i++) {
            renewals.write(request);
        }
        for (int i = 0; i < 2000; i++) {
            assertThat(next(renewals).getTTL()).isPositive();
        }
        Await.until(
                "the renewals have returned the reserve",
                () -> memory.usedBytes(MemoryKind.RESERVE) <= streamBytes);
        slots.forEach(CallSlot::releaseSlot);
    }

    @Test
    void requestWithoutRoomLeavesItsStreamOpen() throws Exception {
        var watch = WatchGrpc.newBlockingV2Stub(member.channel()).watch();
        watch.write(CREATE);
        assertThat(next(watch).getCanceled()).isFalse();
        var reflection =
                ServerReflectionGrpc.newBlockingV2Stub(member.channel()).serverReflectionInfo();
        var describe =
                ServerReflectionRequest.newBuilder()
                        .setFileContainingSymbol("etcdserverpb.KV")
                        .build();
        var list = ServerReflectionRequest.newBuilder().setListServices("").build();
        reflection.write(list);
        assertThat(next(reflection).hasListServicesResponse()).isTrue();
        fill(MemoryKind.STREAMS);

        reflection.write(describe);
        assertThat(next(reflection).getErrorResponse().getErrorCode())
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED.value());
        reflection.write(list);
        assertThat(next(reflection).hasListServicesResponse()).isTrue();
        watch.write(CREATE);
        assertThat(next(watch).getCancelReason()).contains("use another member");
        put(NAME);
        assertThat(next(watch).getEventsCount()).isOne();
    }

    private void put(ByteString value) {
        var _ =
                KVGrpc.newBlockingStub(member.channel())
                        .put(PutRequest.newBuilder().setKey(NAME).setValue(value).build());
    }

    @Test
    void watcherAndObserverWaitForMemory() throws Exception {
        var _ = ElectionGrpc.newBlockingStub(member.channel()).campaign(campaign());
        var watch = WatchGrpc.newBlockingV2Stub(member.channel()).watch();
        watch.write(CREATE);
        assertThat(next(watch).getCreated()).isTrue();
        fill(MemoryKind.EVENTS);
        put(LARGE);
        Await.until("the watcher waits", () -> memory.waiterCount(MemoryKind.EVENTS) == 1);
        fill(MemoryKind.RESPONSES);
        var observer = observe();
        Await.until("the observer waits", () -> memory.waiterCount(MemoryKind.RESPONSES) == 1);

        taken.forEach(Reservation::close);
        assertThat(next(watch).getEvents(0).getKv().getValue()).isEqualTo(LARGE);
        assertThat(next(observer).getKv().getValue()).isEqualTo(LARGE);
    }

    @Test
    void cancelledWatcherReleasesItsKey() throws Exception {
        var watch = WatchGrpc.newBlockingV2Stub(member.channel()).watch();
        watch.write(
                WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(LARGE))
                        .build());
        WatchRequest.Builder cancel = WatchRequest.newBuilder();
        cancel.getCancelRequestBuilder().setWatchId(next(watch).getWatchId());
        assertThat(memory.usedBytes(MemoryKind.STREAMS)).isGreaterThan(LARGE.size());

        watch.write(cancel.build());
        Await.until(
                "the key is released", () -> memory.usedBytes(MemoryKind.STREAMS) < LARGE.size());
    }
}

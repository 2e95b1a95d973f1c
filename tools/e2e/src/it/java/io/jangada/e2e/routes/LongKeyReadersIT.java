package io.jangada.e2e.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.HashKVRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.MemoryCgroup;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A member with the smallest budget survives all kinds of readers of the longest keys at once. */
@Tag("slow")
final class LongKeyReadersIT {
    private static final int KEYS = 4;
    private static final int VERSIONS = 2;
    private static final int KEY_BYTES = 1_500_000;
    private static final int CLIENTS_OF_EACH_KIND = 4;
    private static final int ROUNDS = 3;
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private interface Client {
        void call(ManagedChannel channel) throws Exception;
    }

    @Test
    void servesThemWithinItsBudget(@TempDir(factory = DiskTempDirFactory.class) Path folder)
            throws Exception {
        try (MemoryCgroup cgroup = MemoryCgroup.create(MemoryBudget.BYTES_MIN);
                SmallestMember member = new SmallestMember(folder, cgroup.commandPrefix(), "");
                ExecutorService threads = Executors.newCachedThreadPool()) {
            repeat(member, VERSIONS, LongKeyReadersIT::putKeys);
            List<Future<?>> clients = new ArrayList<>();
            clients.add(
                    threads.submit(
                            () -> repeat(member, 4 * ROUNDS, LongKeyReadersIT::keepWriting)));
            for (Client reader :
                    List.<Client>of(
                            LongKeyReadersIT::backUp,
                            LongKeyReadersIT::hash,
                            LongKeyReadersIT::listOldVersions,
                            LongKeyReadersIT::watchHistory)) {
                for (int i = 0; i < CLIENTS_OF_EACH_KIND; i++) {
                    clients.add(threads.submit(() -> repeat(member, ROUNDS, reader)));
                }
            }
            for (Future<?> client : clients) {
                client.get();
            }
            assertThat(member.peakResidentBytes()).isLessThanOrEqualTo(MemoryBudget.BYTES_MIN);
        }
    }

    private static void repeat(SmallestMember member, int rounds, Client client) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(member.endpoint())
                        .usePlaintext()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
        try {
            for (int i = 0; i < rounds; i++) {
                Await.sparingly("a call is admitted", () -> isAdmitted(client, channel));
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static boolean isAdmitted(Client client, ManagedChannel channel) {
        try {
            client.call(channel);
            return true;
        } catch (Exception refused) {
            assertThat(refused).hasMessageContaining("too many requests");
            return false;
        }
    }

    private static void putKeys(ManagedChannel channel) {
        for (int i = 0; i < KEYS; i++) {
            ByteString key =
                    ByteString.copyFromUtf8(i + "/").concat(RequestGenerator.letters(KEY_BYTES));
            var _ =
                    KVGrpc.newBlockingStub(channel)
                            .put(PutRequest.newBuilder().setKey(key).build());
        }
    }

    /** The keys soon use up the engine's memory. A value of their length is still accepted then. */
    private static void keepWriting(ManagedChannel channel) {
        try {
            putKeys(channel);
        } catch (StatusRuntimeException refused) {
            assertThat(refused).hasMessageContaining("too many");
            var _ =
                    KVGrpc.newBlockingStub(channel)
                            .put(
                                    PutRequest.newBuilder()
                                            .setKey(ALL)
                                            .setValue(RequestGenerator.letters(KEY_BYTES))
                                            .build());
        }
    }

    private static void backUp(ManagedChannel channel) {
        MaintenanceGrpc.newBlockingStub(channel)
                .snapshot(SnapshotRequest.getDefaultInstance())
                .forEachRemaining(_ -> {});
    }

    private static void hash(ManagedChannel channel) {
        var _ = MaintenanceGrpc.newBlockingStub(channel).hashKV(HashKVRequest.getDefaultInstance());
    }

    private static void listOldVersions(ManagedChannel channel) {
        RangeRequest range =
                RangeRequest.newBuilder()
                        .setKey(ALL)
                        .setRangeEnd(ALL)
                        .setRevision(1 + KEYS)
                        .build();
        assertThat(KVGrpc.newBlockingStub(channel).range(range).getKvsCount()).isEqualTo(KEYS);
    }

    private static void watchHistory(ManagedChannel channel) throws Exception {
        var watch = WatchGrpc.newBlockingV2Stub(channel).watch();
        var create =
                WatchCreateRequest.newBuilder()
                        .setKey(ALL)
                        .setRangeEnd(ALL)
                        .setStartRevision(1)
                        .setPrevKv(true);
        assertThat(watch.write(WatchRequest.newBuilder().setCreateRequest(create).build()))
                .isTrue();
        for (int events = 0; events < KEYS * VERSIONS; ) {
            events += watch.read(1, TimeUnit.MINUTES).getEventsCount();
        }
        watch.cancel("done", null);
    }
}

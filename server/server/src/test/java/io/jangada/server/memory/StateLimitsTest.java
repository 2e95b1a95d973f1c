package io.jangada.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;
import io.jangada.testing.server.SessionCalls;
import io.jangada.testing.server.SessionCalls.Rejection;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Fills the replicated state of a member that has the limits of a heap of 8 MiB. */
final class StateLimitsTest {
    private static final MemoryBudget BUDGET = MemoryBudget.ofHeap(8 << 20);
    private static final String STATE = "jangada_memory_used_bytes{kind=\"state\"}";

    private static TestMember member;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {

        member = TestMember.start(BUDGET, directory);
    }

    @AfterAll
    static void stop() {

        member.close();
    }

    @Test
    void reportsTheSharesOfTheHeap() throws Exception {
        MetricsScrape.await(member, "jangada_memory_heap_share_bytes{share=\"account\"}", 3 << 20);
        MetricsScrape.await(member, "jangada_memory_account_bytes", 3 << 20);
        MetricsScrape.await(member, "jangada_memory_max_bytes{kind=\"reserve\"}", 48 << 10);
        MetricsScrape.await(member, "jangada_memory_waiting_calls{kind=\"uploads\"}", 0);
    }

    @Test
    void refusesRolesUntilOneIsDeleted() throws Exception {
        var auth = AuthGrpc.newBlockingStub(member.channel());
        String name = "r".repeat(150_000);
        var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name + 1).build());
        MetricsScrape.await(member, STATE, bytes -> bytes > 1_200_000);
        AuthRoleAddRequest second = AuthRoleAddRequest.newBuilder().setName(name + 2).build();
        assertThat(Rejection.of(() -> auth.roleAdd(second)).status())
                .startsWith("RESOURCE_EXHAUSTED: etcdserver: too many users, roles");

        var _ = auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name + 1).build());
        var _ = auth.roleAdd(second);
        var _ = auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name + 2).build());
        MetricsScrape.await(member, STATE, bytes -> bytes < 10_000);
    }

    @Test
    void refusesToCacheMoreResponsesButAnswersRetriesAndPlainWrites() throws Exception {
        String session = SessionCalls.open(member.channel(), 3600);
        PutRequest put = SessionCalls.put("k", "v".repeat(60_000));
        Rejection full =
                Rejection.of(() -> {
                    for (int sequence = 1; sequence < 100; sequence++) {
                        var _ =
                                SessionCalls.kv(
                                                SessionCalls.attempt(
                                                        member.channel(), session, sequence))
                                        .put(put);
                    }
                });
        assertThat(full.status()).contains("too many cached responses", "--memory-budget-bytes");
        Channel retry = SessionCalls.attempt(member.channel(), session, 2);
        assertThat(SessionCalls.kv(retry).put(put).getPrevKv().getVersion()).isOne();

        Channel completingAll =
                SessionCalls.withHeaders(
                        member.channel(),
                        "jangada-session",
                        session,
                        "jangada-sequence",
                        "100",
                        "jangada-first-incomplete",
                        "100");
        var _ = SessionCalls.kv(completingAll).put(put.toBuilder().setPrevKv(false).build());
        MetricsScrape.await(member, STATE, bytes -> bytes < 10_000);
    }
}

package io.jangada.server.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Watches and observers of a user who loses the read permission. */
final class RevokedPermissionTest {
    private static final Range ALLOWED = Range.prefix("hers/");
    private static final Range SECRET = Range.prefix("secret/");

    @TempDir Path directory;
    private TestMember member;
    private Client root;
    private Client ann;

    @BeforeEach
    void annMayReadBoth() throws Exception {
        member = TestMember.start(directory, "--bcrypt-cost=4");
        member.enableAuth();
        root = member.client().user("root", "secret").build();
        ann = member.client().user("ann", "ann").build();
        root.users().addRole("reader");
        root.users().grant("reader", new Permission(ALLOWED, Permission.Type.READ));
        root.users().grant("reader", new Permission(SECRET, Permission.Type.READ));
        root.users().add("ann", "ann");
        root.users().grantRole("ann", "reader");
    }

    @AfterEach
    void stop() {
        ann.close();
        root.close();
        member.close();
    }

    /**
     * Eight clients write continuously, so that writes and the revocation are applied in one batch.
     */
    @Test
    void deliversNoEventAfterTheRevocation() throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 8; i++) {
                String key = "secret/" + i;
                var _ =
                        writers.submit(() -> {
                            while (!stop.get()) {
                                root.put(key, "x");
                            }
                        });
            }
            try {
                for (int round = 0; round < 20; round++) {
                    try (Watcher secrets = ann.watch(Watch.of(SECRET))) {
                        secrets.next();
                        long last = root.users().revoke("reader", SECRET).revision();
                        assertThat(drainUntilDenied(secrets)).allMatch(each -> each <= last);
                    }
                    root.users().grant("reader", new Permission(SECRET, Permission.Type.READ));
                }
            } finally {
                stop.set(true);
            }
        }
    }

    private static List<Long> drainUntilDenied(Watcher watcher) throws InterruptedException {
        List<Long> revisions = new ArrayList<>();
        try {
            while (true) {
                for (Watch.Event event : watcher.next().events()) {
                    revisions.add(event.kv().modRevision());
                }
            }
        } catch (CallException end) {
            assertThat(end).hasMessageContaining("permission denied");
            return revisions;
        }
    }

    @Test
    void watchesOnOtherKeysContinue() throws Exception {
        try (Watcher allowed = ann.watch(Watch.of(ALLOWED));
                Watcher secrets = ann.watch(Watch.of(SECRET))) {
            root.put("hers/1", "x");
            assertThat(allowed.next().events()).hasSize(1);
            root.users().revoke("reader", SECRET);
            root.put("hers/2", "x");
            assertThat(drainUntilDenied(secrets)).isEmpty();
            assertThat(allowed.next().events().getFirst().kv().key().toStringUtf8())
                    .isEqualTo("hers/2");
        }
    }

    @Test
    void anonymousWatchEndsWhenAuthIsEnabled() throws Exception {
        root.users().disable();
        try (Client anonymous = member.client().build();
                Watcher secrets = anonymous.watch(Watch.of(SECRET))) {
            root.put("secret/1", "x");
            assertThat(secrets.next().events()).hasSize(1);
            root.users().enable();
            assertThatThrownBy(secrets::next).hasMessageContaining("user name is empty");
        }
    }

    @Test
    void observeEndsAfterTheRevocation() {
        Metadata token = new Metadata();
        token.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                PermissionMatrix.token(member.channel(), "ann", "ann"));
        root.put("secret/leader", "one");
        Iterator<LeaderResponse> leaders =
                ElectionGrpc.newBlockingStub(member.channel())
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .observe(
                                LeaderRequest.newBuilder()
                                        .setName(PermissionMatrix.text("secret"))
                                        .build());
        assertThat(leaders.next().getKv().getValue().toStringUtf8()).isEqualTo("one");
        root.users().revoke("reader", SECRET);
        assertThatThrownBy(leaders::next).hasMessageContaining("permission denied");
    }
}

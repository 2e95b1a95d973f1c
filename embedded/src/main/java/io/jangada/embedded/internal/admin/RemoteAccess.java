package io.jangada.embedded.internal.admin;

import io.grpc.ServerServiceDefinition;
import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.ClientPortSettings;
import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.client.ClientService;
import io.jangada.embedded.internal.client.GroupLookup;
import io.jangada.embedded.internal.client.ServedGroups;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.rpc.AdminCallService;
import io.jangada.transport.internal.rpc.ClientCallServer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * The client port and the administration service of one process. They exist before its members do,
 * so that a wrong setting fails the start before anything is written. Thread-safe.
 */
public final class RemoteAccess implements AutoCloseable {
    private static final int ADMINISTRATORS_MAX = 64;

    private final ServedGroups served;
    private final AdminService admin;
    private final @Nullable ClientCallServer server;

    public RemoteAccess(
            String cluster,
            PeerUrls urls,
            @Nullable PeerTls tls,
            @Nullable ClientPortSettings port,
            Set<String> administrators)
            throws IOException {
        if (!administrators.isEmpty() && (tls == null || !tls.mutual())) {
            throw new IllegalArgumentException(
                    "administrators needs mutual tls, because only a certificate names a caller");
        }
        this.served = new ServedGroups(cluster);
        this.admin = new AdminService(served, tls, administrators);
        this.server =
                port == null
                        ? null
                        : new ClientCallServer(
                                PeerUrls.parse(urls.toUrl("the client port", port.listen())),
                                port.loadTls(tls),
                                port.budgetBytes(),
                                new ClientService(served, port)::handle);
    }

    public static Set<String> requireAdministrators(String... names) {
        Arguments.requireRange(
                "the number of administrators",
                Arguments.requireNonNull("administrators", names).length,
                0,
                ADMINISTRATORS_MAX);
        for (String name : names) {
            if (Arguments.requireNonNull("an administrator's name", name).isBlank()) {
                throw new IllegalArgumentException("an administrator's name must not be blank");
            }
        }
        return Set.copyOf(List.of(names));
    }

    /** Returns what the peer port serves besides the peers. */
    public List<ServerServiceDefinition> newPeerPortServices() {
        return List.of(AdminCallService.of(admin));
    }

    public void serve(GroupLookup started) {
        served.serve(started);
    }

    @Override
    public void close() {
        served.stopServing();
        if (server != null) {
            server.close();
        }
    }
}

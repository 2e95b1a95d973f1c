package io.jangada.embedded.internal.admin;

import io.grpc.ServerServiceDefinition;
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

/**
 * The client port and the administration service of one process. They exist before its members do,
 * so that a wrong setting fails the start before anything is written. Thread-safe.
 */
public final class RemoteAccess implements AutoCloseable {
    private final ServedGroups served;
    private final AdminService admin;
    private final @Nullable ClientCallServer server;

    public RemoteAccess(
            String cluster,
            PeerUrls urls,
            @Nullable PeerTls tls,
            @Nullable ClientPortSettings port,
            AdminSettings administration)
            throws IOException {
        if (!administration.administrators().isEmpty() && (tls == null || !tls.mutual())) {
            throw new IllegalArgumentException(
                    "administrators needs mutual tls, because only a certificate names a caller");
        }
        this.served = new ServedGroups(cluster);
        this.admin = new AdminService(served, tls, administration, new AdminLog());
        this.server =
                port == null
                        ? null
                        : new ClientCallServer(
                                PeerUrls.parse(urls.toUrl("the client port", port.listen())),
                                port.loadTls(tls),
                                port.budgetBytes(),
                                new ClientService(served, port)::handle);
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

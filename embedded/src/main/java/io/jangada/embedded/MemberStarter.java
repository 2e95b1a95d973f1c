package io.jangada.embedded;

import io.jangada.embedded.internal.ClusterRecord;
import io.jangada.embedded.internal.DataDirectory;
import io.jangada.node.Chance;
import io.jangada.node.Config;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.StateMachine;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Manifest;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Address;
import io.jangada.transport.Addresses;
import io.jangada.transport.FormerMemberLookup;
import io.jangada.transport.GrpcTransport;
import io.jangada.transport.IncarnationFile;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.TransportSettings;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.ServerSocket;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * Opens a member's directory and transport, and starts the member on them. {@link #close} releases
 * whatever a failed start has acquired.
 */
final class MemberStarter implements Closeable {
    private static final System.Logger LOG = System.getLogger(RaftNode.class.getName());

    private final MemberSettings settings;
    private final ServerId self;
    private @Nullable DataDirectory directory;
    private @Nullable ClusterRecord record;
    private Opening.@Nullable Recovered storage;
    private @Nullable GrpcTransport transport;

    MemberStarter(MemberSettings settings) {
        this.settings = settings;
        this.self = settings.config().self();
    }

    /**
     * Does everything that does not change the state machine.
     *
     * @param openMachine null unless the state machine is durable
     */
    void open(@Nullable Supplier<Position> openMachine) throws IOException {
        directory = DataDirectory.lock(settings.directory());
        ClusterRecord stored = DataDirectory.readRecord(settings.directory());
        if (stored != null) {
            checkOwner(stored);
        } else if (settings.founders().urls().isEmpty() && settings.seeds().isEmpty()) {
            throw new IllegalArgumentException(
                    "member or join is required, because directory %s holds no member yet"
                            .formatted(settings.directory()));
        }
        // Only the log knows whether a founder has moved.
        boolean mayHaveMoved = settings.listenUrl() == null && stored != null && !stored.joined();
        Address listen = mayHaveMoved ? null : listenAddress(settings.founders().urls().get(self));
        record = stored == null ? newRecord() : stored;
        if (stored == null) {
            checkCertificate(record);
            directory.writeRecord(record);
        }
        storage = directory.recover(record, openMachine);
        if (openMachine == null && storage.journal().recoveredFromCheckpoint()) {
            throw refusal("belongs to a DurableStateMachine, but this state machine is none");
        }
        storage.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        checkSameBootstrap(record, storage);
        if (listen == null) {
            listen = listenAddress(currentUrls(record, storage));
        }
        transport = newTransport(record, storage, listen, directory.openPeers());
    }

    private ClusterRecord newRecord() throws IOException {
        return settings.seeds().isEmpty()
                ? SeedClient.foundOrRejoin(settings)
                : SeedClient.fetch(settings);
    }

    private void checkOwner(ClusterRecord stored) throws IOException {
        if (!stored.name().equals(settings.cluster())) {
            throw refusal(
                    "belongs to cluster \"%s\", not \"%s\""
                            .formatted(stored.name(), settings.cluster()));
        }
        if (!stored.self().equals(self)) {
            throw refusal(
                    "belongs to member %d, not %d".formatted(stored.self().value(), self.value()));
        }
        boolean tls = settings.urls().tls();
        if (stored.addresses().sockets().values().stream()
                .anyMatch(addresses -> addresses.getFirst().tls() != tls)) {
            throw refusal(
                    tls
                            ? "belongs to a cluster without TLS, but tls is set"
                            : "belongs to a cluster with TLS, but tls is not set");
        }
    }

    /**
     * The directory's record overrides the builder. While the member has no data, a difference is
     * probably a corrected mistake, and ignoring it would leave the member unable to connect.
     */
    private void checkSameBootstrap(ClusterRecord stored, Opening.Recovered recovered)
            throws IOException {
        boolean differs =
                stored.joined()
                        ? !settings.founders().urls().isEmpty() && !isRejoinedFounder(stored)
                        : !settings.seeds().isEmpty()
                                || (!settings.founders().urls().isEmpty()
                                        && !settings.founders().equals(stored.addresses()));
        if (differs && recovered.log().last() == 0 && recovered.hardState().currentTerm() == 0) {
            throw refusal(
                    ("was created to %s \"%s\", which differs from the settings member and join. It"
                                    + " holds no data yet, so delete it to use these settings")
                            .formatted(
                                    stored.joined() ? "join" : "found", stored.initialCluster()));
        }
    }

    /** Whether {@link SeedClient#foundOrRejoin} can have made this record from these settings. */
    private boolean isRejoinedFounder(ClusterRecord stored) {
        return settings.founders().urls().size() > 1
                && Objects.equals(
                        settings.founders().urls().get(self), stored.addresses().urls().get(self));
    }

    private IOException refusal(String why) {
        return new IOException("directory " + settings.directory() + " " + why);
    }

    /** A founder's own URLs. The builder or the log may know of a move that the other lacks. */
    private @Nullable List<String> currentUrls(ClusterRecord stored, Opening.Recovered recovered)
            throws IOException {
        List<String> founded = stored.addresses().urls().get(self);
        List<String> configured = settings.founders().urls().getOrDefault(self, founded);
        List<String> logged = loggedUrls(recovered);
        if (logged == null || logged.equals(founded)) {
            return configured;
        }
        if (configured == null || configured.equals(founded) || configured.equals(logged)) {
            return logged;
        }
        throw refusal(
                "says that this member has moved to %s, but the setting member gives %s; set listen to its current address"
                        .formatted(
                                PeerUrls.toAddress(logged.getFirst()),
                                PeerUrls.toAddress(configured.getFirst())));
    }

    private @Nullable List<String> loggedUrls(Opening.Recovered recovered) throws IOException {
        SortedMap<Long, Members> configurations = recovered.log().configurations();
        Manifest snapshot = recovered.snapshot();
        Members latest;
        if (!configurations.isEmpty()) {
            latest = configurations.lastEntry().getValue();
        } else if (snapshot != null) {
            latest = Payload.members(snapshot.members());
        } else {
            return null;
        }
        try {
            return Addresses.of(latest).urls().get(self);
        } catch (Malformed malformed) {
            throw refusal("has invalid addresses: " + malformed.what());
        }
    }

    private Address listenAddress(@Nullable List<String> own) throws IOException {
        String url = settings.listenUrl();
        if (url == null) {

            if (own == null) {
                throw new IllegalArgumentException("listen is required for a member that joined");
            }
            url = settings.urls().toUrl("the listen address", PeerUrls.toAddress(own.getFirst()));
        }
        Address listen = PeerUrls.parse(url).resolved();
        checkCanListen(listen);
        return listen;
    }

    /** A port that is taken must fail the start before the directory records the address. */
    private static void checkCanListen(Address listen) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(listen.socket());
        } catch (IOException unusable) {
            throw new IOException(
                    "cannot listen on " + listen + ": " + unusable.getMessage(), unusable);
        }
    }

    /** Only for a new directory: later the member may have moved to another address. */
    private void checkCertificate(ClusterRecord created) throws IOException {
        PeerTls tls = settings.tls();
        List<Address> own = created.addresses().sockets().get(self);
        if (tls != null && own != null && tls.serves() instanceof io.jangada.tls.Identity pem) {
            X509Certificate certificate = pem.certificate();
            if (!tls.proof().test(certificate, own.getFirst().host())) {
                throw new IOException(
                        ("tls: the certificate of %s has no subject alternative name for %s, the"
                                        + " host of member %d")
                                .formatted(
                                        certificate.getSubjectX500Principal(),
                                        own.getFirst().host(),
                                        self.value()));
            }
        }
    }

    private GrpcTransport newTransport(
            ClusterRecord cluster,
            Opening.Recovered recovered,
            Address listen,
            IncarnationFile incarnations)
            throws IOException {
        Identity identity = recovered.identity();
        BootGuard guard = openBootGuard(recovered);
        SortedMap<ServerId, List<Address>> peers = cluster.addresses().sockets();
        boolean listed = peers.remove(self) != null;
        GrpcTransport created =
                new GrpcTransport(
                        new TransportSettings(
                                self,
                                List.of(listen),
                                peers,
                                identity.clusterId(),
                                identity.incarnation(),
                                cluster.initialCluster(),
                                settings.tls(),
                                TransportLimits.DEFAULT),
                        incarnations,
                        guard);
        FormerMemberLookup.serve(created, cluster.name());
        if (listed) { // Seeds report only committed configurations.
            created.markAddedAt(cluster.joined() ? recovered.firstIndexWith(self) : 0);
        }
        return created;
    }

    private BootGuard openBootGuard(Opening.Recovered recovered) throws IOException {
        try {
            return BootGuard.open(
                    recovered.journal().disk(),
                    recovered.identity(),
                    Chance.system()::bits,
                    System::nanoTime);
        } catch (IOException unusable) {
            String reason = Objects.requireNonNullElse(unusable.getMessage(), unusable.toString());
            throw new IOException(
                    "directory " + settings.directory() + ": " + DataDirectory.reword(reason),
                    unusable);
        }
    }

    /** Starts the member, which takes over everything that {@link #open} has acquired. */
    <R> RaftNode<R> start(StateMachine<R> machine) throws IOException {
        ClusterRecord cluster = Objects.requireNonNull(record);
        Config config = settings.config().withMembers(cluster.initialConfiguration());
        try {
            RaftNode<R> node =
                    new RaftNode<>(
                            settings,
                            config,
                            Objects.requireNonNull(directory),
                            Objects.requireNonNull(storage),
                            Objects.requireNonNull(transport),
                            machine);
            directory = null;
            storage = null;
            transport = null;
            return node;
        } catch (UncheckedIOException unbound) {
            storage = null; // The node has closed it.
            throw new IOException(unbound.getMessage(), unbound.getCause());
        }
    }

    @Override
    public void close() throws IOException {
        Closeable lock = directory;
        Closeable journal = storage == null ? null : storage.journal()::close;
        try (lock;
                journal) {
            if (transport != null) {
                transport.close();
            }
        }
    }
}

package io.jangada.client;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.AuthenticateResponse;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.client.internal.ClientTlsConfig;
import io.jangada.client.internal.Endpoint;
import io.jangada.client.internal.retry.Endpoints;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * A blocking client for a cluster that speaks the etcd v3 API.
 *
 * <pre>{@code
 * try (Client client = Client.connect("127.0.0.1:2379", "127.0.0.1:22379")) {
 *     client.put("greeting", "hello");
 *     String text = client.get("greeting").map(KeyValue::text).orElse("nothing");
 * }
 * }</pre>
 *
 * <p>Calls are spread over the endpoints round-robin. A failed call is retried on another endpoint:
 * reads are retried freely. Against Jangada so are writes, in a {@linkplain Builder#sessions
 * session} that applies each once; against etcd they are retried only when it is certain that they
 * had no effect. Each call, with its retries, ends within the client's timeout, 5 s by default.
 *
 * <p>Each method blocks until it has a result, or throws a {@link CallException}; {@link #async}
 * offers the same calls as futures. String keys and values are encoded as UTF-8. A client is
 * thread-safe: create one and share it.
 */
public final class Client implements AutoCloseable {

    /** A login fails with this text while authentication is off. Requests then need no token. */
    private static final String AUTH_NOT_ENABLED = "etcdserver: authentication is not enabled";

    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT_DEFAULT = Duration.ofSeconds(2);

    final ClusterConnections connections;
    final @Nullable ClientSessions sessions;
    final Duration timeout;
    final KvProtoMapper kvMapper;
    private final AsyncClient async;

    private Client(
            ClusterConnections connections,
            @Nullable ClientSessions sessions,
            Duration timeout,
            KvProtoMapper kvMapper) {
        this.connections = connections;
        this.sessions = sessions;
        this.timeout = timeout;
        this.kvMapper = kvMapper;
        this.async = new AsyncClient(this);
    }

    /**
     * Creates a client with default settings. It connects on first use.
     *
     * @param endpoints at least one; see {@link Builder#endpoints}
     * @throws IllegalArgumentException if there is no endpoint or one is malformed
     */
    public static Client connect(String... endpoints) {
        return builder().endpoints(List.of(endpoints)).build();
    }

    /** Returns a builder with default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the asynchronous form of this client. */
    public AsyncClient async() {
        return async;
    }

    /**
     * Returns a view of this client with a different call timeout. Both share their connections, so
     * closing either closes both.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public Client withTimeout(Duration timeout) {
        return new Client(connections, sessions, requirePositive(timeout), kvMapper);
    }

    /**
     * Returns a view of this client that is confined to the keys under {@code prefix}. The view
     * adds the prefix to every key, lock name and election name that it sends, and strips it from
     * every key that it returns. Closing either client closes both.
     *
     * <pre>{@code
     * Client jobs = client.namespace("jobs/");
     * jobs.put("1", "waiting"); // other clients see the key jobs/1
     * }</pre>
     */
    public Client namespace(String prefix) {
        return namespace(ByteString.copyFromUtf8(prefix));
    }

    /** Like {@link #namespace(String)}, for a binary prefix. */
    public Client namespace(ByteString prefix) {
        return new Client(connections, sessions, timeout, kvMapper.nested(prefix));
    }

    /**
     * Returns a view of this client that sends every call to one endpoint, without failover.
     * Closing either client closes both.
     *
     * @param endpoint spelled exactly as it was given to the builder
     * @throws IllegalArgumentException if it is not an endpoint of this client
     */
    public Client pinnedTo(String endpoint) {
        for (int i = 0; i < connections.servers().size(); i++) {
            if (connections.name(i).equals(endpoint)) {
                return new Client(
                        connections.pinnedTo(i),
                        sessions == null ? null : sessions.pinnedTo(i),
                        timeout,
                        kvMapper);
            }
        }
        throw new IllegalArgumentException(endpoint + " is not an endpoint of this client");
    }

    /** Writes one key. */
    public Result.Put put(String key, String value) {
        return put(Operation.Put.of(key, value));
    }

    /** Writes one key with a binary name and value. */
    public Result.Put put(ByteString key, ByteString value) {
        return put(Operation.Put.of(key, value));
    }

    /** Writes one key, with options such as a lease. */
    public Result.Put put(Operation.Put put) {
        return await(async.put(put));
    }

    /**
     * Reads one key with a linearizable read, which sees every write that completed before it.
     * Returns empty if the key does not exist.
     */
    public Optional<KeyValue> get(String key) {
        return get(Operation.Get.of(Range.key(key))).kvs().stream().findFirst();
    }

    /** Reads a range of keys. */
    public Result.Get get(Operation.Get get) {
        return await(async.get(get));
    }

    /**
     * Like {@link #get(Operation.Get)}, but returns nothing if the encoded response exceeds {@code
     * bytesMax}. The client cancels such a response at its first bytes, so it takes no memory. gRPC
     * logs the frames that still arrive at the level INFO.
     *
     * @throws IllegalArgumentException if {@code bytesMax} is not positive
     */
    public Optional<Result.Get> getIfAtMost(Operation.Get get, int bytesMax) {
        if (bytesMax <= 0) {
            throw new IllegalArgumentException("bytesMax must be positive, was " + bytesMax);
        }
        var rpc = UnaryRpc.idempotent(KVGrpc.getRangeMethod()).withResponseBytesMax(bytesMax);
        try {
            return Optional.of(call(rpc, kvMapper.toProto(get), kvMapper::fromProto));
        } catch (CallException.Failed failure) {
            if (FailureClassifier.isResponseTooLarge(failure)) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /**
     * Like {@link #get(Operation.Get)}, but the server reads and sends the range in parts, which
     * the client joins. It needs Jangada or etcd 3.7. The server rejects revision bounds, and any
     * order other than ascending keys.
     */
    public Result.Get getStreamed(Operation.Get get) {
        return await(async.getStreamed(get));
    }

    /**
     * Lists one page of a level of keys, with the number of keys under each entry. It sees only the
     * keys that the user may read. Fails with the code {@code OUT_OF_RANGE} if the revision is
     * compacted, and with {@code UNIMPLEMENTED} on etcd and on Jangada up to 0.5.
     */
    public KeyListing list(KeyLevel level) {
        return await(async.list(level));
    }

    /**
     * Measures a level of keys at one revision, and returns its largest entries. This scans all
     * their versions in short calls, each with the client's timeout. Permissions and errors are
     * those of {@link #list}.
     *
     * @param progress receives the bytes measured so far after each call, on the calling thread
     * @throws InterruptedException before the next call, if the thread is interrupted
     */
    public KeyUsage usage(KeyLevel level, LongConsumer progress) throws InterruptedException {
        return new KeyUsageScan(this, level).run(progress);
    }

    /** Deletes one key. Deleting a key that does not exist is not an error. */
    public Result.Delete delete(String key) {
        return delete(Operation.Delete.of(Range.key(key)));
    }

    /** Deletes a range of keys. */
    public Result.Delete delete(Operation.Delete delete) {
        return await(async.delete(delete));
    }

    /**
     * Runs a transaction atomically. One whose operations are all gets is retried like a read,
     * unless {@linkplain Builder#sessions sessions} are off. Any other is retried like a write.
     */
    public Result.Txn txn(Operation.Txn txn) {
        return await(async.txn(txn));
    }

    /**
     * Compacts the key history before {@code revision}. With {@code physical}, waits until the
     * server has removed that history.
     */
    public Result.Compact compact(long revision, boolean physical) {
        return await(async.compact(revision, physical));
    }

    /**
     * Starts a watch, and returns once a server has confirmed it. The caller must close the
     * watcher.
     *
     * <pre>{@code
     * try (Watcher watcher = client.watch(Watch.of(Range.prefix("jobs/")))) {
     *     for (Watch.Event event : watcher.next().events()) {
     *         work(event.kv());
     *     }
     * }
     * }</pre>
     */
    public Watcher watch(Watch watch) throws InterruptedException {
        return Watcher.start(connections, watch, timeout, kvMapper);
    }

    /** Grants a lease with a TTL in seconds; see {@link AsyncClient#grantLease}. */
    public Lease grantLease(long ttlSeconds) {
        return await(async.grantLease(ttlSeconds));
    }

    /** Revokes a lease and deletes its keys. */
    public Result.Header revokeLease(long id) {
        return await(async.revokeLease(id));
    }

    /** Renews a lease once; see {@link AsyncClient#renewLease}. */
    public Lease renewLease(long id) {
        return await(async.renewLease(id));
    }

    /**
     * Renews a lease now, and then in the background until the returned handle is closed.
     *
     * @param renewed called after each renewal, first on the calling thread and then on a
     *     background thread; must not block
     */
    public KeepAlive keepAlive(long id, Consumer<Lease> renewed) {
        return KeepAlive.start(this, id, renewed);
    }

    /** Returns the remaining TTL of a lease and, if {@code keys} is true, its attached keys. */
    public Lease.Left leaseTimeToLive(long id, boolean keys) {
        return await(async.leaseTimeToLive(id, keys));
    }

    /** Lists the IDs of all leases. */
    public Lease.All leases() {
        return await(async.leases());
    }

    /** Returns the status of one member; see {@link AsyncClient#status}. */
    public MemberStatus status(String endpoint) {
        return await(async.status(endpoint));
    }

    /** Like {@link #status}, and also returns the member's release and the cluster version. */
    public VersionedStatus versionedStatus(String endpoint) {
        return await(async.versionedStatus(endpoint));
    }

    /** Lists the members of the cluster with a linearizable read. */
    public Members members() {
        return await(async.members());
    }

    /** Lists the members of the cluster; see {@link AsyncClient#members(boolean)}. */
    public Members members(boolean serializable) {
        return await(async.members(serializable));
    }

    /** Adds a member; see {@link AsyncClient#addMember}. */
    public Members.Added addMember(List<String> peerUrls, boolean learner) {
        return await(async.addMember(peerUrls, learner));
    }

    /** Removes a member from the cluster and returns the remaining members. */
    public Members removeMember(long id) {
        return await(async.removeMember(id));
    }

    /** Changes the peer URLs of a member. */
    public Members updateMember(long id, List<String> peerUrls) {
        return await(async.updateMember(id, peerUrls));
    }

    /** Promotes a learner that has caught up to a voter. */
    public Members promoteMember(long id) {
        return await(async.promoteMember(id));
    }

    /** Re-admits a member with a refused data directory; see {@link AsyncClient#readmitMember}. */
    public Members readmitMember(long id) {
        return await(async.readmitMember(id));
    }

    /** Transfers leadership to the given member; see {@link AsyncClient#moveLeader}. */
    public void moveLeader(long targetId) {
        await(async.moveLeader(targetId));
    }

    /**
     * Streams a snapshot of one member's store, taken at a single revision. It holds every write
     * that was acknowledged before the call, so a member without a quorum sends none. The client's
     * timeout does not apply to the download, and a failed download is not retried.
     *
     * @param endpoint spelled exactly as it was given to the builder
     * @param limit the timeout for the whole download; null for none
     * @param backup receives the bytes on the calling thread
     * @return the storage version, such as {@code 3.6.0}; empty if the server does not report one
     * @throws IOException if {@code backup} throws it; the download is then cancelled
     */
    public String snapshot(String endpoint, @Nullable Duration limit, Backup backup)
            throws IOException {
        return currentSnapshot(endpoint, limit, null, backup);
    }

    /**
     * Like {@link #snapshot(String, Duration, Backup)}, but in {@code format} instead of the format
     * that the member is configured with.
     *
     * @throws IOException also if the member sends another format, as etcd and Jangada 0.4.0 do;
     *     {@code backup} has then received nothing
     */
    public String snapshot(
            String endpoint, @Nullable Duration limit, BackupFormat format, Backup backup)
            throws IOException {
        return currentSnapshot(endpoint, limit, format, backup);
    }

    /**
     * Like {@link #snapshot(String, Duration, BackupFormat, Backup)}, but also from a member
     * without a quorum, or from a standby without its source. The snapshot may lack acknowledged
     * writes.
     *
     * @param format null for the format that the member is configured with
     */
    public String snapshotLocal(
            String endpoint, @Nullable Duration limit, @Nullable BackupFormat format, Backup backup)
            throws IOException {
        return SnapshotCall.run(
                pinnedTo(endpoint).connections, endpoint, limit, format, true, backup);
    }

    private String currentSnapshot(
            String endpoint, @Nullable Duration limit, @Nullable BackupFormat format, Backup backup)
            throws IOException {
        Client member = pinnedTo(endpoint);
        SnapshotCall.awaitCurrentState(member);
        return SnapshotCall.run(member.connections, endpoint, limit, format, false, backup);
    }

    /** A sink for the chunks of a snapshot download. */
    @FunctionalInterface
    public interface Backup {
        /**
         * Receives the next chunk.
         *
         * @param remaining the bytes still to come, not counting the checksum at the end
         */
        void take(ByteString blob, long remaining) throws IOException;
    }

    /**
     * Acquires the distributed lock {@code name}, waiting as long as another client holds it.
     *
     * @param ttlSeconds the TTL of the lock's lease: how long the lock outlives a client that stops
     *     renewing it
     */
    public Lock lock(String name, long ttlSeconds) throws InterruptedException {
        return new Lock(this, name, ttlSeconds);
    }

    /**
     * Campaigns in the election {@code name}, and waits until this client is its leader.
     *
     * @param value published to observers while this client leads
     * @param ttlSeconds the TTL of the lease behind the leadership
     */
    public Lead campaign(String name, String value, long ttlSeconds) throws InterruptedException {
        return new Lead(this, name, value, ttlSeconds);
    }

    /** Returns the key and published value of an election's leader; empty if it has no leader. */
    public Optional<KeyValue> leader(String name) {
        return Lead.currentLeader(this, name);
    }

    /** Starts observing the leader of an election. The caller must close the observer. */
    public Observer observe(String name) throws InterruptedException {
        return new Observer(this, name);
    }

    /** Returns the maintenance operations: alarms, defragmentation, hashes and downgrades. */
    public Maintenance maintenance() {
        return new Maintenance(this);
    }

    /** Returns the operations on users, roles and authentication. */
    public Users users() {
        return new Users(this);
    }

    /**
     * Closes the client's sessions and connections. Calls in flight fail. If the client has written
     * in a session, waits at most one second for the cluster to close it.
     */
    @Override
    public void close() {
        if (sessions != null) {
            sessions.close();
        }
        connections.channels().forEach(ManagedChannel::shutdownNow);
    }

    <Q, R, T> T call(UnaryRpc<Q, R> rpc, Q request, Function<R, T> responseMapper) {
        return await(async.call(rpc, request, responseMapper));
    }

    /** Waits for the future, and rethrows a {@link CallException} unwrapped. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException wrapped) {
            if (wrapped.getCause() instanceof CallException failure) {
                throw failure;
            }
            throw wrapped;
        }
    }

    private static Duration requirePositive(Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException("the timeout must be positive, was " + duration);
        }
        return duration;
    }

    /** Configures and creates a {@link Client}. Not thread-safe. */
    public static final class Builder {

        private List<String> endpoints = List.of("127.0.0.1:2379");
        private Duration timeout = TIMEOUT_DEFAULT;
        private Duration connectTimeout = CONNECT_TIMEOUT_DEFAULT;
        private @Nullable AuthenticateRequest login;
        private @Nullable String token;
        private @Nullable Path caCertificates;
        private @Nullable Path certificate;
        private @Nullable Path key;
        private boolean insecureSkipVerify;
        private boolean requireTls;
        private boolean sessions = true;
        private String userAgent = "jangada";

        private Builder() {}

        /**
         * Sets the client URLs of the members, at least one (default: {@code 127.0.0.1:2379}). The
         * forms are {@code host:port}, {@code http://host:port}, {@code https://host:port}, {@code
         * unix://path} and {@code unixs://path}. An endpoint without a scheme, or with {@code
         * unix://}, uses TLS if any TLS option is set.
         */
        public Builder endpoints(List<String> servers) {
            endpoints = List.copyOf(servers);
            return this;
        }

        /**
         * Sets the timeout of each call, including its retries (default: 5 s). Must be positive.
         */
        public Builder timeout(Duration duration) {
            timeout = requirePositive(duration);
            return this;
        }

        /** Sets the timeout for establishing one connection (default: 2 s). Must be positive. */
        public Builder connectTimeout(Duration duration) {
            connectTimeout = requirePositive(duration);
            return this;
        }

        /**
         * Sets whether writes use sessions where the cluster has them (default: true). In a session
         * the cluster applies a write once however often it arrives, so the client retries it when
         * a member fails. The first write opens the session, which costs two round trips. Without
         * sessions, as against etcd, such a write fails with {@link CallException.OutcomeUnknown}.
         */
        public Builder sessions(boolean enabled) {
            sessions = enabled;
            return this;
        }

        /**
         * Sets the start of the {@code user-agent} header (default: {@code jangada}). A member
         * chooses by it how to turn a client away, so another value can slow down a failover.
         */
        public Builder userAgent(String name) {
            userAgent = name;
            return this;
        }

        /** Sets the user to log in as while authentication is enabled; see {@link Users}. */
        public Builder user(String name, String password) {
            login = AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
            return this;
        }

        /**
         * Sets a token that was issued elsewhere, such as a JWT, to send in place of a login. The
         * client cannot renew it, so calls fail once it has expired.
         *
         * @throws IllegalArgumentException if the token is empty or not printable ASCII
         */
        public Builder token(String text) {
            if (!text.matches("[ -~]+")) {
                throw new IllegalArgumentException(
                        "a token must consist of printable ASCII characters");
            }
            token = text;
            return this;
        }

        /**
         * Sets the PEM file with the CA certificates that servers are verified against (default:
         * the JDK's trust store).
         */
        public Builder caCertificates(Path file) {
            caCertificates = file;
            return this;
        }

        /**
         * Sets the client certificate and its private key, as PEM files, for mutual TLS. The files
         * are reloaded when they change.
         */
        public Builder certificate(Path certificate, Path key) {
            this.certificate = certificate;
            this.key = key;
            return this;
        }

        /** Uses TLS for endpoints without a scheme, even if no other TLS option is set. */
        public Builder requireTls() {
            requireTls = true;
            return this;
        }

        /**
         * Uses TLS without verifying the server's certificate. <b>This is insecure:</b> an attacker
         * on the network can impersonate the server and read passwords and data. Use it only in
         * tests.
         */
        public Builder insecureSkipVerify() {
            insecureSkipVerify = true;
            return this;
        }

        private static CompletableFuture<String> logIn(
                ClusterConnections connections, AuthenticateRequest request, Duration timeout) {
            var rpc = UnaryRpc.idempotent(AuthGrpc.getAuthenticateMethod());
            return new RetryingCall<>(
                            rpc,
                            request,
                            AuthenticateResponse::getToken,
                            connections,
                            null,
                            timeout)
                    .start()
                    .exceptionally(failure -> {
                        if (failure instanceof CallException refused
                                && AUTH_NOT_ENABLED.equals(refused.getMessage())) {
                            return "";
                        }
                        throw new CompletionException(failure);
                    });
        }

        /**
         * Creates the client. It connects on first use.
         *
         * @throws IllegalArgumentException if there is no endpoint, an endpoint is malformed, a TLS
         *     file cannot be used, or both a user and a token are set
         */
        public Client build() {
            if (endpoints.isEmpty()) {
                throw new IllegalArgumentException("at least one endpoint is required");
            }
            if (login != null && token != null) {
                throw new IllegalArgumentException("a user and a token are mutually exclusive");
            }
            List<Endpoint> servers = endpoints.stream().map(Endpoint::parse).toList();
            var tls =
                    new ClientTlsConfig(
                            caCertificates, certificate, key, insecureSkipVerify, requireTls);
            List<ManagedChannel> channels =
                    servers.stream()
                            .map(server ->
                                    ChannelFactory.open(server, tls, connectTimeout, userAgent))
                            .toList();
            int first = ThreadLocalRandom.current().nextInt(servers.size());
            Endpoints selector = new Endpoints(servers.size(), first);
            var anonymous = new ClusterConnections(servers, channels, selector, null);
            AuthenticateRequest user = login;
            TokenCredentials credentials = null;
            if (user != null) {
                credentials = new TokenCredentials(() -> logIn(anonymous, user, timeout));
            } else if (token != null) {
                CompletableFuture<String> fixed = CompletableFuture.completedFuture(token);
                credentials = new TokenCredentials(() -> fixed);
            }
            var connections = new ClusterConnections(servers, channels, selector, credentials);
            return new Client(
                    connections,
                    sessions ? new ClientSessions(connections) : null,
                    timeout,
                    KvProtoMapper.NO_PREFIX);
        }
    }
}

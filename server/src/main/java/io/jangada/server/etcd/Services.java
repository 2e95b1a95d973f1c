package io.jangada.server.etcd;

import com.linecorp.armeria.common.ContentTooLargeException;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestContext;
import com.linecorp.armeria.common.ResponseCompleteException;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.grpc.GrpcExceptionHandlerFunction;
import com.linecorp.armeria.common.grpc.GrpcSerializationFormats;
import com.linecorp.armeria.common.util.Exceptions;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.HttpStatusException;
import com.linecorp.armeria.server.grpc.GrpcService;
import com.linecorp.armeria.server.grpc.GrpcServiceBuilder;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.kv.Limits;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Guard;
import io.jangada.node.boot.BootGuard;
import io.jangada.server.admission.RequestMemoryLimit;
import io.jangada.server.etcd.auth.AuthService;
import io.jangada.server.etcd.cluster.ClusterService;
import io.jangada.server.etcd.cluster.MemberChangeExecutor;
import io.jangada.server.etcd.cluster.ReadmissionService;
import io.jangada.server.etcd.kv.KvService;
import io.jangada.server.etcd.kv.NestedTxnParser;
import io.jangada.server.etcd.lease.LeaseLimit;
import io.jangada.server.etcd.lease.LeaseRenewalBatcher;
import io.jangada.server.etcd.lease.LeaseService;
import io.jangada.server.etcd.lock.ElectionService;
import io.jangada.server.etcd.lock.LockClaims;
import io.jangada.server.etcd.lock.LockService;
import io.jangada.server.etcd.maintenance.BackupSettings;
import io.jangada.server.etcd.maintenance.HealthService;
import io.jangada.server.etcd.maintenance.MaintenanceService;
import io.jangada.server.etcd.maintenance.ReflectionService;
import io.jangada.server.etcd.rpc.AdminBarrier;
import io.jangada.server.etcd.rpc.AuthenticationInterceptor;
import io.jangada.server.etcd.rpc.CatchUpGate;
import io.jangada.server.etcd.rpc.DeadlineInterceptor;
import io.jangada.server.etcd.rpc.LearnerGate;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequireLeaderGate;
import io.jangada.server.etcd.rpc.ResponseMemory;
import io.jangada.server.etcd.rpc.RootGate;
import io.jangada.server.etcd.rpc.ServiceLimits;
import io.jangada.server.etcd.rpc.SessionInterceptor;
import io.jangada.server.etcd.rpc.StreamBackpressure;
import io.jangada.server.etcd.rpc.UserRateLimiter;
import io.jangada.server.etcd.session.SessionService;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.watch.WatchBatchTransport;
import io.jangada.server.etcd.watch.WatchDispatcher;
import io.jangada.server.etcd.watch.WatchService;
import io.jangada.server.gateway.JsonGateway;
import io.jangada.server.memory.HeapPool;
import io.jangada.server.metrics.GrpcMetricsInterceptor;
import io.jangada.server.streaming.StreamedMessageTransport;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Assembles a member's gRPC services and their interceptors, and serves them as gRPC and as JSON.
 */
public final class Services {
    private static final Pattern OVER_LIMIT =
            Pattern.compile("Frame size (\\d+) exceeds maximum: (\\d+)");

    private static final StreamedMessageTransport STREAMED_MESSAGES =
            new StreamedMessageTransport(
                    KVGrpc.getRangeMethod(),
                    KVGrpc.getRangeStreamMethod(),
                    KVGrpc.getPutMethod(),
                    KVGrpc.getDeleteRangeMethod(),
                    KVGrpc.getTxnMethod(),
                    LeaseGrpc.getLeaseTimeToLiveMethod(),
                    LeaseGrpc.getLeaseLeasesMethod());

    /**
     * The settings for authentication and authorization.
     *
     * @param auth supplies the current users and roles
     * @param bcryptCost the cost factor for hashing passwords
     * @param certificates whether the common name of a client's certificate is its user name
     * @param strict whether only root may make calls until authentication is enabled
     * @param rate the rate limit per user on this member
     */
    public record AuthSettings(
            Supplier<AuthStore> auth,
            AuthTokens tokens,
            int bcryptCost,
            boolean certificates,
            boolean strict,
            UserRateLimiter.Rate rate) {}

    private final List<ServerServiceDefinition> definitions;
    private final GrpcMetricsInterceptor callCounter;
    private final ResponseMemory responseMemory;
    private final HeapPool heapPool;
    private final int receiveBytesMax;

    private Services(
            List<ServerServiceDefinition> definitions,
            GrpcMetricsInterceptor callCounter,
            ResponseMemory responseMemory,
            HeapPool heapPool,
            int receiveBytesMax) {
        this.responseMemory = responseMemory;
        this.heapPool = heapPool;
        this.definitions = definitions;
        this.callCounter = callCounter;
        this.receiveBytesMax = receiveBytesMax;
    }

    /**
     * Creates the services for {@code replica}.
     *
     * @param timed whether to record call durations in the metrics
     */
    public static Services of(
            Replica replica,
            MemberChangeExecutor reconfiguring,
            BootGuard bootGuard,
            Limits limits,
            HealthService health,
            WatchDispatcher watching,
            LeaseRenewalBatcher leasing,
            AuthSettings users,
            ServiceLimits bounds,
            BackupSettings backups,
            boolean timed) {
        Guard guard = new Guard(users.auth());
        RequestExecutor calls = new RequestExecutor(replica, limits, guard);
        LeaseLimit.track(calls.heapPool(), replica::store);
        watching.memory().drawOn(calls.heapPool());
        LockClaims claims = new LockClaims(replica);
        ClusterService cluster = new ClusterService(calls, reconfiguring);
        List<BindableService> built =
                List.of(
                        new KvService(calls, guard),
                        new MaintenanceService(calls, guard, backups).withBackupFormats(),
                        cluster,
                        new ReadmissionService(calls, cluster, bootGuard),
                        new WatchService(calls, watching, bounds, guard),
                        new LeaseService(calls, leasing, guard),
                        new LockService(calls, watching, claims),
                        new ElectionService(calls, watching, claims, guard),
                        new AuthService(calls, users.auth(), users.tokens(), users.bcryptCost()),
                        new SessionService(calls),
                        health);
        List<ServerServiceDefinition> bound =
                new ArrayList<>(built.stream().map(BindableService::bindService).toList());
        bound.addAll(ReflectionService.of(bound));
        GrpcMetricsInterceptor counter =
                new GrpcMetricsInterceptor(
                        bound.stream()
                                .flatMap(service -> service.getMethods().stream())
                                .map(ServerMethodDefinition::getMethodDescriptor)
                                .toList(),
                        timed);
        List<ServerInterceptor> gates = interceptors(calls, users, bounds, counter);
        return new Services(
                bound.stream()
                        .map(service -> ServerInterceptors.intercept(service, gates))
                        .toList(),
                counter,
                calls.responseMemory(),
                calls.heapPool(),
                bounds.receiveBytesMax());
    }

    /** Returns the interceptors. A call passes through them from the last to the first. */
    private static List<ServerInterceptor> interceptors(
            RequestExecutor calls,
            AuthSettings users,
            ServiceLimits bounds,
            GrpcMetricsInterceptor counter) {
        Replica replica = calls.replica();
        return List.of(
                new StreamBackpressure(),
                new RootGate(users.auth(), users.strict(), replica::hasCaughtUp),
                new UserRateLimiter(users.auth(), users.rate(), System::nanoTime),
                new AuthenticationInterceptor(
                        users.auth(), users.tokens(), users.certificates(), replica::read),
                new AdminBarrier(replica),
                new LearnerGate(calls),
                new CatchUpGate(replica, bounds.electionTimeout()),
                new RequireLeaderGate(replica, bounds.electionTimeout()),
                new SessionInterceptor(),
                new DeadlineInterceptor(),
                counter);
    }

    /** Returns the metrics of all calls. */
    public GrpcMetricsInterceptor callCounter() {
        return callCounter;
    }

    public ResponseMemory responseMemory() {
        return responseMemory;
    }

    public HeapPool heapPool() {
        return heapPool;
    }

    /** Returns the services as JSON, at the paths of etcd's gateway. */
    public JsonGateway gateway(RequestMemoryLimit requestMemory) {
        return new JsonGateway(
                definitions.stream().map(WatchBatchTransport::withSeparateMessages).toList(),
                receiveBytesMax,
                requestMemory);
    }

    /** Returns the services as gRPC. Wrap the result with {@link #replacePlaceholders}. */
    public GrpcService grpc() {
        GrpcServiceBuilder builder = GrpcService.builder();
        definitions.stream()
                .map(WatchBatchTransport::withPlaceholders)
                .map(NestedTxnParser::install)
                .map(service -> ServerInterceptors.intercept(service, STREAMED_MESSAGES))
                .forEach(builder::addService);
        return builder.supportedSerializationFormats(GrpcSerializationFormats.PROTO)
                .maxRequestMessageLength(receiveBytesMax)
                // DeadlineInterceptor handles the header, also for calls that bypass Armeria.
                .useClientTimeoutHeader(false)
                .exceptionHandler(new GrpcExceptionHandler())
                .build();
    }

    /** Returns the KV service alone, with the same interceptors, for the fast path. */
    public ServerServiceDefinition kvService() {
        return definitions.stream()
                .filter(each -> each.getServiceDescriptor().getName().equals(KVGrpc.SERVICE_NAME))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Wraps {@code grpc} so that clients receive batched watch responses and streamed messages
     * instead of their placeholders.
     */
    public static HttpService replacePlaceholders(HttpService grpc) {
        return STREAMED_MESSAGES.decorate(WatchBatchTransport.replacePlaceholders(grpc));
    }

    /** Returns the response to a call that is rejected before its request is parsed. */
    public static ResponseHeaders tooManyRequests() {
        Status status = EtcdError.TOO_MANY_REQUESTS.exception().getStatus();
        return ResponseHeaders.builder(HttpStatus.OK)
                .contentType(GrpcSerializationFormats.PROTO.mediaType())
                .add("grpc-status", Integer.toString(status.getCode().value()))
                .add("grpc-message", Objects.requireNonNull(status.getDescription()))
                .endOfStream(true)
                .build();
    }

    /**
     * Reports an oversized request with the message of etcd's gRPC server, and logs unexpected
     * exceptions.
     */
    private final class GrpcExceptionHandler implements GrpcExceptionHandlerFunction {
        @Override
        public @Nullable Status apply(
                RequestContext call, Status status, Throwable cause, Metadata metadata) {
            String text = cause.getMessage();
            Matcher over = OVER_LIMIT.matcher(text == null ? "" : text);
            if (over.find()) {
                return EtcdError.overReceiveLimit(over.group(1), over.group(2));
            }
            Throwable reason = cause instanceof HttpStatusException ? cause.getCause() : cause;
            if (reason instanceof ContentTooLargeException large) { // the rest was not read
                return EtcdError.overReceiveLimit("" + large.transferred(), "" + receiveBytesMax);
            }
            if (isTruncated(cause)) {
                return Status.INTERNAL.withDescription(
                        "the request ended in the middle of a message");
            }
            boolean expected =
                    cause instanceof StatusRuntimeException
                            || cause instanceof ResponseCompleteException; // the response was sent
            if (!expected
                    && !Exceptions.isStreamCancelling(cause)
                    && !Exceptions.isExpected(cause)) {
                System.getLogger(Services.class.getName())
                        .log(
                                System.Logger.Level.ERROR,
                                "a gRPC call failed with an unexpected exception",
                                cause);
            }
            return null;
        }

        /**
         * Detects a truncated message. Armeria reads the length that a request announces, even if
         * fewer bytes arrived.
         */
        private static boolean isTruncated(Throwable cause) {
            return cause instanceof IndexOutOfBoundsException
                    && Arrays.stream(cause.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().endsWith("MessageDeframer"));
        }
    }
}

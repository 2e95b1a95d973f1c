package io.jangada.standby.etcd;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.ReflectableMarshaller;
import io.grpc.ServiceDescriptor;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.Forwarded.Answered;
import io.jangada.standby.source.SourceRequest;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Turns a client's request into one blocking call of the source. Thread-safe. */
final class EtcdForwarding {
    private static final Map<Class<?>, MethodDescriptor<MessageLite, Message>> METHODS =
            byRequest(
                    KVGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor());

    private final SourceChannel channel;

    /** Bounds the heap of the responses whose size no request limits. */
    private final Semaphore largeResponses = new Semaphore(4);

    EtcdForwarding(SourceChannel channel) {
        this.channel = channel;
    }

    Forwarded send(SourceRequest request) {
        MessageLite message = toMessage(request);
        int permits =
                request instanceof SourceRequest.Write(Command write) && returnsManyPairs(write)
                        ? 1
                        : 0;
        largeResponses.acquireUninterruptibly(permits);
        try {
            return channel.callOnce(
                    Objects.requireNonNull(METHODS.get(message.getClass())),
                    message,
                    EtcdForwarding::toAnswer);
        } finally {
            largeResponses.release(permits);
        }
    }

    private static boolean returnsManyPairs(Object request) {
        return switch (request) {
            case DeleteRange delete -> delete.prevKv() && !delete.keyRange().isSingleKey();
            case Range range ->
                    !range.keyRange().isSingleKey() && !range.countOnly() && range.limit() != 1;
            case Txn txn ->
                    Stream.concat(txn.success().stream(), txn.failure().stream())
                            .anyMatch(EtcdForwarding::returnsManyPairs);
            default -> false;
        };
    }

    /** Each renewal has a stream, because etcd lets an expired lease hold up a whole stream. */
    private static MessageLite toMessage(SourceRequest request) {
        return switch (request) {
            case SourceRequest.Write(Put put) -> KvMessages.of(put);
            case SourceRequest.Write(DeleteRange delete) -> KvMessages.of(delete);
            case SourceRequest.Write(Txn txn) -> KvMessages.of(txn);
            case SourceRequest.Write(Compact(long revision)) ->
                    CompactionRequest.newBuilder().setRevision(revision).build();
            case SourceRequest.Write(LeaseGrant(long id, long ttl)) ->
                    LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
            case SourceRequest.Write(LeaseRevoke revoke) ->
                    LeaseRevokeRequest.newBuilder().setID(revoke.id()).build();
            case SourceRequest.Write(Command other) ->
                    throw new IllegalArgumentException("no client may send " + other);
            case SourceRequest.ChangeUsers(_, MessageLite original) -> original;
            case SourceRequest.LeaseQuery(boolean renew, long id) ->
                    renew
                            ? LeaseKeepAliveRequest.newBuilder().setID(id).build()
                            : LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        };
    }

    private static Answered toAnswer(Message response) {
        Result.Answer result = KvMessages.toResult(response);
        return switch (response) {
            case LeaseGrantResponse lease -> new Answered(result, lease.getTTL(), lease.getTTL());
            case LeaseKeepAliveResponse lease ->
                    new Answered(result, lease.getTTL() > 0 ? lease.getTTL() : -1, 0);
            case LeaseTimeToLiveResponse lease ->
                    new Answered(result, Math.max(-1, lease.getTTL()), lease.getGrantedTTL());
            default -> new Answered(result, 0, 0);
        };
    }

    @SuppressWarnings("unchecked") // Each method is called with its own type of request.
    private static Map<Class<?>, MethodDescriptor<MessageLite, Message>> byRequest(
            ServiceDescriptor... services) {
        Map<Class<?>, MethodDescriptor<MessageLite, Message>> methods = new HashMap<>();
        for (ServiceDescriptor service : services) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                methods.put(
                        ((ReflectableMarshaller<?>) method.getRequestMarshaller())
                                .getMessageClass(),
                        (MethodDescriptor<MessageLite, Message>) method);
            }
        }
        return methods;
    }
}

package io.jangada.standby.etcd;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.ResponseHeader;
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

import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Turns a client's request into one blocking call of the source. Thread-safe. */
final class EtcdForwarding {
    private final SourceChannel channel;

    /** Bounds the heap of the responses whose size no request limits. */
    private final Semaphore largeResponses = new Semaphore(4, true);

    EtcdForwarding(SourceChannel channel) {
        this.channel = channel;
    }

    Forwarded send(SourceRequest request) {
        return switch (request) {
            case SourceRequest.Write(Command command) when returnsManyPairs(command) -> {
                largeResponses.acquireUninterruptibly();
                try {
                    yield write(command);
                } finally {
                    largeResponses.release();
                }
            }
            case SourceRequest.Write(Command command) -> write(command);
            case SourceRequest.ChangeUsers(_, MessageLite original) ->
                    channel.callOnce(methodOf(original), original, EtcdForwarding::done);
            case SourceRequest.LeaseQuery(boolean renew, long id) ->
                    renew ? renew(id) : timeToLive(id);
        };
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

    private Forwarded write(Command command) {
        return switch (command) {
            case Put put ->
                    channel.callOnce(
                            KVGrpc.getPutMethod(),
                            KvMessages.of(put),
                            response -> new Answered(KvMessages.toResult(response), 0, 0));
            case DeleteRange delete ->
                    channel.callOnce(
                            KVGrpc.getDeleteRangeMethod(),
                            KvMessages.of(delete),
                            response -> new Answered(KvMessages.toResult(response), 0, 0));
            case Txn txn ->
                    channel.callOnce(
                            KVGrpc.getTxnMethod(),
                            KvMessages.of(txn),
                            response -> new Answered(KvMessages.toResult(response), 0, 0));
            case Compact(long revision) ->
                    channel.callOnce(
                            KVGrpc.getCompactMethod(),
                            CompactionRequest.newBuilder().setRevision(revision).build(),
                            EtcdForwarding::done);
            case LeaseGrant(long id, long ttl) ->
                    channel.callOnce(
                            LeaseGrpc.getLeaseGrantMethod(),
                            LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build(),
                            lease -> done(lease, lease.getTTL(), lease.getTTL()));
            case LeaseRevoke revoke ->
                    channel.callOnce(
                            LeaseGrpc.getLeaseRevokeMethod(),
                            LeaseRevokeRequest.newBuilder().setID(revoke.id()).build(),
                            EtcdForwarding::done);
            default -> throw new IllegalArgumentException("no client may send " + command);
        };
    }

    /** A stream for each renewal, because etcd lets an expired lease hold up its whole stream. */
    private Forwarded renew(long id) {
        return channel.callOnce(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(id).build(),
                lease -> done(lease, lease.getTTL() > 0 ? lease.getTTL() : -1, 0));
    }

    private Forwarded timeToLive(long id) {
        return channel.callOnce(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(id).build(),
                lease -> done(lease, Math.max(-1, lease.getTTL()), lease.getGrantedTTL()));
    }

    @SuppressWarnings("unchecked") // The method is the one that takes this type of request.
    private static MethodDescriptor<MessageLite, Message> methodOf(MessageLite request) {
        return (MethodDescriptor<MessageLite, Message>)
                AuthGrpc.getServiceDescriptor().getMethods().stream()
                        .filter(method ->
                                method.getRequestMarshaller()
                                                instanceof
                                                MethodDescriptor.ReflectableMarshaller<?> takes
                                        && takes.getMessageClass().isInstance(request))
                        .findFirst()
                        .orElseThrow();
    }

    private static Answered done(Message response) {
        return done(response, 0, 0);
    }

    private static Answered done(Message response, long ttl, long grantedTtl) {
        Object header =
                response.getField(response.getDescriptorForType().findFieldByName("header"));
        return new Answered(
                new Result.Done(((ResponseHeader) header).getRevision()), ttl, grantedTtl);
    }
}

package io.jangada.testing.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.api.jangadapb.SessionOpenRequest;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Opts in to sessions as any etcd client can: with plain gRPC stubs and literal header names, so
 * that a change of the wire contract fails the tests.
 */
public final class SessionCalls {
    private SessionCalls() {}

    public static String open(Channel channel, long ttlSeconds) {
        return SessionGrpc.newBlockingStub(channel)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .open(SessionOpenRequest.newBuilder().setTTL(ttlSeconds).build())
                .getID();
    }

    /** Returns a channel whose calls are attempts of one request. None is declared complete. */
    public static Channel attempt(Channel channel, String session, long sequence) {
        return withHeaders(
                channel,
                "jangada-session",
                session,
                "jangada-sequence",
                Long.toString(sequence),
                "jangada-first-incomplete",
                "1");
    }

    /** Adds headers to every call; {@code headers} alternates names and values. */
    public static Channel withHeaders(Channel channel, String... headers) {
        Metadata metadata = new Metadata();
        for (int i = 0; i < headers.length; i += 2) {
            metadata.put(key(headers[i]), headers[i + 1]);
        }
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    public static KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    public static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static PutRequest put(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(text(key))
                .setValue(text(value))
                .setPrevKv(true)
                .build();
    }

    /** Returns how often {@code key} was put; 0 if it does not exist. */
    public static long version(Channel channel, String key) {
        return kv(channel)
                .range(RangeRequest.newBuilder().setKey(text(key)).build())
                .getKvsList()
                .stream()
                .mapToLong(pair -> pair.getVersion())
                .sum();
    }

    /** Returns a transaction that overwrites {@code key} in the failure branch if it exists. */
    public static TxnRequest overwriteInFailureBranch(String key) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(text(key)).setVersion(0))
                .addFailure(RequestOp.newBuilder().setRequestPut(put(key, "overwritten")))
                .build();
    }

    /** The error of a call: its code, a colon and its text, and its trailers of sessions. */
    public record Rejection(String status, Map<String, String> trailers) {
        public static Rejection of(Runnable call) {
            StatusRuntimeException thrown =
                    catchThrowableOfType(StatusRuntimeException.class, call::run);
            assertThat(thrown).as("the error of the call").isNotNull();
            Metadata all = Objects.requireNonNull(thrown.getTrailers());
            Map<String, String> trailers = new TreeMap<>();
            all.keys().stream()
                    .filter(name -> name.startsWith("jangada-"))
                    .forEach(
                            name -> trailers.put(name, Objects.requireNonNull(all.get(key(name)))));
            return new Rejection(Objects.requireNonNull(thrown.getMessage()), trailers);
        }

        /** An error that is about one attempt only. */
        public static Rejection ofAttempt(String status) {
            return new Rejection(status, Map.of());
        }

        /** An error that is the outcome of the request. */
        public static Rejection recorded(String status) {
            return new Rejection(status, Map.of("jangada-recorded", "true"));
        }

        public static Rejection expired() {
            return ofAttempt("FAILED_PRECONDITION: jangada: session expired or not found");
        }

        /** The answer to a retry of {@link #overwriteInFailureBranch} on a large value. */
        public static Rejection unavailableAfterFailureBranch(long revision) {
            return new Rejection(
                    "ALREADY_EXISTS: jangada: the write was applied, but its response is"
                            + " unavailable: revision "
                            + revision
                            + ", failure branch",
                    Map.of(
                            "jangada-recorded", "true",
                            "jangada-revision", Long.toString(revision),
                            "jangada-succeeded", "false"));
        }
    }
}

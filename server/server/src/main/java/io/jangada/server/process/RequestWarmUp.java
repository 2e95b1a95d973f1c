package io.jangada.server.process;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.database.Commands;
import io.jangada.database.Database;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.http.EventLoops;
import io.jangada.kv.Command;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Result;
import io.jangada.server.etcd.kv.ResultLayout;
import io.jangada.server.etcd.rpc.RequestMapper;
import io.jangada.server.etcd.state.ServerCounters;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;

/**
 * Takes a transaction and a watch request through the steps that need no member, so that the first
 * clients do not wait for the JVM. An AOT cache has the classes, but it does not initialize them,
 * build protobuf's descriptors, or link a {@code switch} over types.
 */
final class RequestWarmUp {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    /** Further loops start when they get a connection, so that an idle member stays small. */
    private static final int LOOPS_MAX = 4;

    private RequestWarmUp() {}

    /** Changes only a store of its own. */
    static void run() {
        passHeaders();
        // As a Command, it takes the same overload of Rules.check as a write does.
        Command txn = RequestMapper.txn(receive(transaction()));
        var _ = RequestValidator.check(txn, Integer.MAX_VALUE);
        Result result = new Database().apply(1, Commands.encode(txn, Long.MAX_VALUE));
        new ServerCounters().recordResult(result);
        ResponseHeader header = ResponseHeader.newBuilder().setRevision(1).build();
        var _ = MessageEncoder.toProtobuf(ResultLayout.of(header, (Result.Answer) result));

        WatchRequest.Builder watch = WatchRequest.newBuilder();
        watch.getCreateRequestBuilder().setKey(KEY).addFilters(WatchCreateRequest.FilterType.NOPUT);
        var _ = receive(watch.build()).getRequestUnionCase();
        var _ =
                WatchResponse.newBuilder()
                        .setHeader(header)
                        .setCreated(true)
                        .build()
                        .toByteString();
    }

    /**
     * Starts the loops that get the first connections. A loop's first buffer may take a new chunk
     * of the pool, whose 4 MiB are zeroed.
     */
    static void startEventLoops() {
        Streams.stream(EventLoops.connections())
                .limit(LOOPS_MAX)
                .forEach(loop -> loop.execute(() -> ByteBufAllocator.DEFAULT.ioBuffer().release()));
    }

    private static void passHeaders() {
        ByteBuf block = Unpooled.buffer();
        try (var encoder = new DefaultHttp2HeadersEncoder()) {
            encoder.encodeHeaders(1, new DefaultHttp2Headers().method("POST").path("/key"), block);
            var _ = new DefaultHttp2HeadersDecoder().decodeHeaders(1, block);
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static TxnRequest transaction() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(KEY).setTarget(Compare.CompareTarget.MOD).setModRevision(0);
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(KEY);
        txn.addSuccessBuilder().getRequestRangeBuilder().setKey(KEY);
        return txn.build();
    }

    /** Measures and parses the request's bytes, as a call does. */
    @SuppressWarnings("unchecked") // A message's parser returns its own type.
    private static <T extends Message> T receive(T request) {
        ByteString bytes = request.toByteString();
        long _ =
                RequestCost.countElements(
                        bytes.newCodedInput(), request.getDescriptorForType(), Long.MAX_VALUE);
        try {
            return (T) request.getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}

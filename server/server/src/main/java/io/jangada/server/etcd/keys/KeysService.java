package io.jangada.server.etcd.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.api.jangadapb.KeyListEntry;
import io.jangada.api.jangadapb.KeyListRequest;
import io.jangada.api.jangadapb.KeyListResponse;
import io.jangada.api.jangadapb.KeyUsageEntry;
import io.jangada.api.jangadapb.KeyUsageRequest;
import io.jangada.api.jangadapb.KeyUsageResponse;
import io.jangada.api.jangadapb.KeysGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Refusal;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.KeyTree;
import io.jangada.kv.store.KeyTreePage;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequestMapper;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Supplier;

/** Lists and measures one level of keys. A call reads one page, and checks permissions anew. */
public record KeysService(RequestExecutor executor) implements KeysGrpc.AsyncService {
    @Override
    public void list(KeyListRequest request, StreamObserver<KeyListResponse> out) {
        requireNotNegative("limit", request.getLimit());
        CallContext call = CallContext.current();
        start(request.getSerializable(), out, () -> readList(call, request));
    }

    @Override
    public void usage(KeyUsageRequest request, StreamObserver<KeyUsageResponse> out) {
        requireNotNegative("start_revision", request.getStartRevision());
        CallContext call = CallContext.current();
        start(request.getSerializable(), out, () -> readUsage(call, request));
    }

    private <T extends MessageLite> void start(
            boolean serializable, StreamObserver<T> out, Supplier<T> read) {
        if (serializable) {
            executor.startRead(CallContext.current(), /* cheap= */ false, out, read);
        } else {
            executor.readLinearizable(/* cheap= */ false, out, read);
        }
    }

    private KeyTree treeOf(Caller caller, ByteString prefix, ByteString delimiter, long revision) {
        requireNotNegative("revision", revision);
        if (delimiter.size() > 1) {
            throw invalid("delimiter must have at most one byte, had " + delimiter.size());
        }
        Key parent = RequestMapper.key(prefix);
        List<KeyRange> readable = executor.guard().readableParts(caller, KeyRange.prefix(parent));
        if (readable.isEmpty()) {
            EtcdError.throwIfRefused(executor.checkAuthenticated(caller));
            throw EtcdError.of(Refusal.PERMISSION_DENIED).exception();
        }
        return new KeyTree(
                executor.replica().store(), parent, RequestMapper.key(delimiter), readable);
    }

    /**
     * @param page null if the store lacks the revision
     */
    private KeyTreePage require(@Nullable KeyTreePage page, long revision) {
        if (page == null) {
            boolean compacted = revision <= executor.replica().store().revision();
            throw EtcdError.of(compacted ? Refusal.COMPACTED : Refusal.FUTURE_REVISION).exception();
        }
        return page;
    }

    private static KeyRange window(ByteString start, ByteString end) {
        return end.isEmpty()
                ? KeyRange.from(RequestMapper.key(start))
                : RequestMapper.keyRange(start, end);
    }

    private KeyListResponse readList(CallContext call, KeyListRequest request) {
        long revision = request.getRevision();
        KeyTree tree = treeOf(call.caller(), request.getPrefix(), request.getDelimiter(), revision);
        KeyRange window = window(request.getStart(), request.getEnd());
        KeyTreePage page =
                require(tree.list(window, revision, request.getLimit(), call::hasEnded), revision);
        var response = KeyListResponse.newBuilder().setHeader(executor.header());
        for (KeyTreePage.Entry entry : page.entries()) {
            var listed =
                    KeyListEntry.newBuilder()
                            .setName(bytes(entry.name()))
                            .setFolder(entry.isFolder())
                            .setKeys(entry.keys());
            KeyValue pair = entry.pair();
            if (pair != null) {
                listed.setVersion(pair.version())
                        .setModRevision(pair.modRevision())
                        .setLease(pair.lease());
            }
            response.addEntries(listed);
        }
        return response.setRevision(page.revision()).setNext(bytes(page.next())).build();
    }

    private KeyUsageResponse readUsage(CallContext call, KeyUsageRequest request) {
        long revision = request.getRevision();
        KeyTree tree = treeOf(call.caller(), request.getPrefix(), request.getDelimiter(), revision);
        KeyRange window = window(request.getStart(), request.getEnd());
        KeyTreePage page =
                require(tree.usage(window, revision, request.getStartRevision()), revision);
        var response = KeyUsageResponse.newBuilder().setHeader(executor.header());
        for (KeyTreePage.Entry entry : page.entries()) {
            response.addEntries(
                    KeyUsageEntry.newBuilder()
                            .setName(bytes(entry.name()))
                            .setFolder(entry.isFolder())
                            .setKeys(entry.keys())
                            .setLiveBytes(entry.liveBytes())
                            .setHistoryBytes(entry.historyBytes()));
        }
        return response.setRevision(page.revision())
                .setNext(bytes(page.next()))
                .setNextRevision(page.nextRevision())
                .build();
    }

    private static ByteString bytes(@Nullable Key key) {
        return key == null ? ByteString.EMPTY : ResponseMapper.bytes(key);
    }

    private static void requireNotNegative(String field, long value) {
        if (value < 0) {
            throw invalid(field + " must not be negative, was " + value);
        }
    }

    private static StatusRuntimeException invalid(String reason) {
        return Status.INVALID_ARGUMENT.withDescription("jangada: " + reason).asRuntimeException();
    }
}

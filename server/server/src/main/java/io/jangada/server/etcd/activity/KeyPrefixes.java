package io.jangada.server.etcd.activity;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.jangadapb.KeyListRequest;
import io.jangada.api.jangadapb.KeyUsageRequest;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ResignRequest;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.UnlockRequest;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Finds the prefixes that a request counts for. */
final class KeyPrefixes {
    static final int DEPTH_MAX = 3;
    static final int KEY_BYTES_MAX = 96;

    /** The prefixes of one transaction. */
    static final int PREFIXES_MAX = 16;

    private static final ByteString SLASH = ByteString.copyFromUtf8("/");

    private KeyPrefixes() {}

    /** Returns the distinct prefixes, at the greatest depth, of the keys that a request names. */
    static List<ByteString> of(Object request) {
        List<ByteString> prefixes = new ArrayList<>(1);
        collect(request, prefixes);
        return prefixes;
    }

    private static void collect(Object request, List<ByteString> to) {
        switch (request) {
            case RangeRequest range -> add(range.getKey(), to);
            case PutRequest put -> add(put.getKey(), to);
            case DeleteRangeRequest delete -> add(delete.getKey(), to);
            case TxnRequest txn -> {
                txn.getSuccessList().forEach(operation -> collectOperation(operation, to));
                txn.getFailureList().forEach(operation -> collectOperation(operation, to));
                for (Compare compare : txn.getCompareList()) {
                    add(compare.getKey(), to);
                }
            }
            case WatchRequest watch when watch.hasCreateRequest() ->
                    add(watch.getCreateRequest().getKey(), to);
            case KeyListRequest list -> add(list.getPrefix(), to);
            case KeyUsageRequest usage -> add(usage.getPrefix(), to);
            // The keys of a lock or an election are in the folder of its name.
            case LockRequest lock -> add(lock.getName().concat(SLASH), to);
            case CampaignRequest campaign -> add(campaign.getName().concat(SLASH), to);
            case LeaderRequest leader -> add(leader.getName().concat(SLASH), to);
            case UnlockRequest unlock -> add(unlock.getKey(), to);
            case ProclaimRequest proclaim -> add(proclaim.getLeader().getKey(), to);
            case ResignRequest resign -> add(resign.getLeader().getKey(), to);
            default -> {}
        }
    }

    private static void collectOperation(RequestOp operation, List<ByteString> to) {
        switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> collect(operation.getRequestRange(), to);
            case REQUEST_PUT -> collect(operation.getRequestPut(), to);
            case REQUEST_DELETE_RANGE -> collect(operation.getRequestDeleteRange(), to);
            case REQUEST_TXN -> collect(operation.getRequestTxn(), to);
            case REQUEST_NOT_SET -> {}
        }
    }

    private static void add(ByteString key, List<ByteString> to) {
        if (to.size() < PREFIXES_MAX) {
            ByteString prefix = prefix(key, DEPTH_MAX);
            if (!to.contains(prefix)) {
                to.add(prefix);
            }
        }
    }

    /**
     * Returns a copy of the key's first {@code depth} folders, or of the key if it is in none. A
     * leading slash ends no folder.
     */
    static ByteString prefix(ByteString key, int depth) {
        int size = Math.min(key.size(), KEY_BYTES_MAX);
        int end = size;
        for (int i = 1, folders = 0; i < size && folders < depth; i++) {
            if (key.byteAt(i) == '/') {
                end = i + 1;
                folders++;
            }
        }
        return ByteString.copyFrom(key.substring(0, end).asReadOnlyByteBuffer());
    }

    /** Returns a copy of the key's first {@link #KEY_BYTES_MAX} bytes. */
    static ByteString cut(ByteBuffer key) {
        return ByteString.copyFrom(key, Math.min(key.remaining(), KEY_BYTES_MAX));
    }
}

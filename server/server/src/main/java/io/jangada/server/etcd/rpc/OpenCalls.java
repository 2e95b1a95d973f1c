package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.WatchProgressRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;

/** Admits the calls that may stay open without progress; see {@link MemoryKind#STREAMS}. */
public final class OpenCalls {
    /**
     * Given to a watch stream that the member is about to end. The stream tells it from a client's
     * request by its identity.
     */
    public static final WatchRequest LAST_PROGRESS =
            WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build();

    private OpenCalls() {}

    /**
     * Lets the current call stay open, or throws its status if there is no room for it.
     *
     * @param extraBytes what the service keeps for the call
     */
    public static void admit(long extraBytes) {
        CallContext call = CallContext.current();
        if (!call.memory().tryStayOpen(extraBytes)) {
            throw noRoom(call).asRuntimeException();
        }
    }

    /** Returns the error of a call or a watcher for which there is no room. */
    public static Status noRoom(CallContext call) {
        MemoryAccount account = call.memory().client().account();
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "etcdserver: watch, lock and election calls take %d bytes of this member's memory, and its leases and other calls leave no more; use another member, or %s"
                        .formatted(account.usedBytes(MemoryKind.STREAMS), account.advice()));
    }
}

package io.jangada.server.etcd.lease;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.LeaseLeasesResponse;
import io.jangada.api.etcdserverpb.LeaseStatus;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Key;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.rpc.PreparedResponse;
import io.jangada.server.etcd.rpc.StoreReaders;

import java.util.List;

/**
 * Prepares the two responses that grow with the data: a lease's keys, and all leases. A long one is
 * streamed. The methods may wait for the disk, and throw the error of their call.
 */
final class LeaseListings {
    /** The most leases in a response that is encoded at once. */
    private static final int WHOLE_LEASES_MAX = 1000;

    /** The heap of one key of such a response, beyond its bytes. */
    private static final int KEY_BYTES = 128;

    private LeaseListings() {}

    /** An element of the list of all leases. */
    private record LeaseField(long id) implements MessagePart {
        private static final Field LEASES =
                new Field(
                        LeaseLeasesResponse.getDescriptor(),
                        LeaseLeasesResponse.LEASES_FIELD_NUMBER);
        private static final Field ID =
                new Field(LeaseStatus.getDescriptor(), LeaseStatus.ID_FIELD_NUMBER);

        @Override
        public long bytes() {
            return LEASES.sizeOfMessage(ID.sizeOfNumber(id));
        }

        @Override
        public void writeTo(FieldWriter out) {
            out.beginMessage(LEASES, ID.sizeOfNumber(id));
            out.writeNumber(ID, id);
            out.endMessage(LEASES);
        }
    }

    /** Returns {@code head} with the keys of its lease. */
    static PreparedResponse ofKeys(CallContext call, Store store, LeaseTimeToLiveResponse head) {
        MessageLayout layout = new MessageLayout().addFields(head);
        List<Key> keys = store.leasedKeys(head.getID(), Key.EMPTY, LeasedKeys.PAGE_BYTES);
        if (!LeasedKeys.fillsPage(keys)) {
            layout.addElements(keys.size(), i -> new LeasedKeys.KeyField(keys.get(i)));
            return whole(call, layout, (long) KEY_BYTES * keys.size());
        }
        LeasedKeys all = new LeasedKeys(store, head.getID(), keys.getFirst());
        try {
            all.addTo(layout);
            return streamed(call, layout, LeasedKeys.PAGE_BYTES, all::close);
        } catch (RuntimeException | OutOfMemoryError failure) {
            all.close();
            throw failure;
        }
    }

    /** Returns {@code head} with these leases. */
    static PreparedResponse ofLeases(CallContext call, long[] ids, LeaseLeasesResponse head) {
        MessageLayout layout =
                new MessageLayout()
                        .addFields(head)
                        .addElements(ids.length, i -> new LeaseField(ids[i]));
        long heldBytes = (long) Long.BYTES * ids.length;
        return ids.length <= WHOLE_LEASES_MAX
                ? whole(call, layout, heldBytes)
                : streamed(call, layout, heldBytes, () -> {});
    }

    private static PreparedResponse whole(CallContext call, MessageLayout layout, long heldBytes) {
        return new PreparedResponse(
                layout, heldBytes + PreparedResponse.costOfWhole(call, layout.bytes()));
    }

    private static PreparedResponse streamed(
            CallContext call, MessageLayout layout, long heldBytes, Runnable release) {
        if (layout.bytes() > StreamedMessage.BYTES_MAX) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "etcdserver: the keys of the lease exceed the 2 GiB of a protobuf"
                                    + " message; ask without keys")
                    .asRuntimeException();
        }
        return new PreparedResponse(
                new StreamedMessage(
                        layout, call.blockingExecutor(), StoreReaders::statusOf, release),
                heldBytes + StreamedMessage.workingBytes(layout));
    }
}

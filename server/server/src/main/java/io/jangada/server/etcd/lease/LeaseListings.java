package io.jangada.server.etcd.lease;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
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
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.rpc.ResponseReservation;
import io.jangada.server.etcd.rpc.StoreReaders;

import java.util.List;

/**
 * Sends the two responses that grow with the data: a lease's keys, and all leases. A long one is
 * streamed. The methods may wait for the disk, and throw the error of their call. One instance
 * serves one attempt of a call.
 */
record LeaseListings(ResponseReservation reservation) {
    /** The most leases in a response that is sent as one object. */
    private static final int WHOLE_LEASES_MAX = 1000;

    /** The heap of one element of such a response, beyond its encoding. */
    private static final int ELEMENT_BYTES = 128;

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

    /** Sends {@code head} with the keys of its lease. */
    void sendKeys(
            Store store,
            LeaseTimeToLiveResponse head,
            StreamObserver<LeaseTimeToLiveResponse> out) {
        long id = head.getID();
        List<Key> keys = store.leasedKeys(id, Key.EMPTY, LeasedKeys.PAGE_BYTES);
        if (!LeasedKeys.fillsPage(keys)) {
            LeaseTimeToLiveResponse.Builder response = head.toBuilder();
            keys.forEach(key -> response.addKeys(ResponseMapper.bytes(key)));
            sendWhole(response.build(), keys.size(), out);
            return;
        }
        LeasedKeys all = new LeasedKeys(store, id, keys.getFirst());
        try {
            MessageLayout layout = new MessageLayout().addFields(head);
            all.addTo(layout);
            sendStreamed(layout, LeasedKeys.PAGE_BYTES, all::close);
        } catch (RuntimeException | OutOfMemoryError failure) {
            all.close();
            throw failure;
        }
    }

    /** Sends {@code head} with these leases. */
    void sendLeases(long[] ids, LeaseLeasesResponse head, StreamObserver<LeaseLeasesResponse> out) {
        if (ids.length <= WHOLE_LEASES_MAX) {
            LeaseLeasesResponse.Builder response = head.toBuilder();
            for (long id : ids) {
                response.addLeases(LeaseStatus.newBuilder().setID(id));
            }
            sendWhole(response.build(), ids.length, out);
            return;
        }
        MessageLayout layout =
                new MessageLayout()
                        .addFields(head)
                        .addElements(ids.length, i -> new LeaseField(ids[i]));
        sendStreamed(layout, (long) Long.BYTES * ids.length, () -> {});
    }

    private <T extends Message> void sendWhole(T response, int elements, StreamObserver<T> out) {
        long bytes =
                ResponseReservation.costOfWhole(reservation.call(), response.getSerializedSize());
        if (reservation.reserveOrReadAgain(bytes + (long) ELEMENT_BYTES * elements)) {
            out.onNext(response);
            out.onCompleted();
        }
    }

    private void sendStreamed(MessageLayout layout, long heldBytes, Runnable release) {
        CallContext call = reservation.call();
        if (layout.bytes() > StreamedMessage.BYTES_MAX) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "etcdserver: the keys of the lease exceed the 2 GiB of a protobuf"
                                    + " message; ask without keys")
                    .asRuntimeException();
        }
        if (!reservation.reserveOrReadAgain(heldBytes + StreamedMessage.workingBytes(layout))) {
            release.run();
            return;
        }
        StreamedMessage message =
                new StreamedMessage(
                        layout, call.blockingExecutor(), StoreReaders::statusOf, release);
        call.whenEnded(message::close);
        message.sendTo(reservation.out());
        reservation.out().onCompleted();
    }
}

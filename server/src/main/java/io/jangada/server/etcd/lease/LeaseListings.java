package io.jangada.server.etcd.lease;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.LeaseLeasesResponse;
import io.jangada.api.etcdserverpb.LeaseStatus;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.streaming.MessageLayout;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Key;
import io.jangada.kv.Store;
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

    /** Sends {@code head} with the keys of its lease. */
    void sendKeys(
            Store store,
            LeaseTimeToLiveResponse head,
            StreamObserver<LeaseTimeToLiveResponse> out) {
        long id = head.getID();
        List<Key> keys = store.leasedKeys(id, Key.EMPTY, LeasedKeys.PAGE_BYTES);
        if (keys.isEmpty() || store.nextLeasedKey(id, keys.getLast().successor()) == null) {
            LeaseTimeToLiveResponse.Builder response = head.toBuilder();
            keys.forEach(key -> response.addKeys(ResponseMapper.bytes(key)));
            sendWhole(response.build(), keys.size(), out);
            return;
        }
        LeasedKeys all = new LeasedKeys(store, id, keys.getFirst());
        try {
            MessageLayout layout =
                    new MessageLayout(LeaseTimeToLiveResponse.getDescriptor()).addFields(head);
            all.addTo(layout, LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER);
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
                response.addLeases(status(id));
            }
            sendWhole(response.build(), ids.length, out);
            return;
        }
        MessageLayout.Elements leases =
                new MessageLayout.Elements() {
                    @Override
                    public int count() {
                        return ids.length;
                    }

                    @Override
                    public int bytes(int index) {
                        return load(index).getSerializedSize();
                    }

                    @Override
                    public Message load(int index) {
                        return status(ids[index]);
                    }
                };
        MessageLayout layout =
                new MessageLayout(LeaseLeasesResponse.getDescriptor())
                        .addFields(head)
                        .addElements(LeaseLeasesResponse.LEASES_FIELD_NUMBER, leases);
        sendStreamed(layout, (long) Long.BYTES * ids.length, () -> {});
    }

    private static LeaseStatus status(long id) {
        return LeaseStatus.newBuilder().setID(id).build();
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
        if (!reservation.reserveOrReadAgain(
                heldBytes + StreamedMessage.workingBytes(layout, call.isJson()))) {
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

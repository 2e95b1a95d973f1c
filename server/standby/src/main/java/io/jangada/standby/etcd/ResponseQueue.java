package io.jangada.standby.etcd;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads ahead on a stream, up to a number of bytes. etcd sends a response for each revision, and
 * fetching them one by one would take three hand-overs between threads for each. Thread-safe.
 */
final class ResponseQueue extends ClientCall.Listener<byte[]> {
    private static final int READ_AHEAD_BYTES = 256 << 10;

    /** What a response costs on the heap besides its bytes. */
    private static final int RESPONSE_BYTES = 24;

    private final ClientCall<?, byte[]> call;

    // Guarded by this. One response is requested unless the queue is full.
    private List<byte[]> responses = new ArrayList<>();
    private long bytes;
    private @Nullable Status end;

    private ResponseQueue(ClientCall<?, byte[]> call) {
        this.call = call;
    }

    /** Starts {@code call} with one request, and leaves its stream open. */
    static <Q> ResponseQueue start(ClientCall<Q, byte[]> call, Q request) {
        ResponseQueue queue = new ResponseQueue(call);
        call.start(queue, new Metadata());
        call.sendMessage(request);
        call.request(1);
        return queue;
    }

    @Override
    public void onMessage(byte[] response) {
        boolean hasRoom;
        synchronized (this) {
            responses.add(response);
            bytes += RESPONSE_BYTES + response.length;
            hasRoom = bytes < READ_AHEAD_BYTES;
            notifyAll();
        }
        if (hasRoom) {
            call.request(1);
        }
    }

    @Override
    public synchronized void onClose(Status status, Metadata trailers) {
        end = status;
        notifyAll();
    }

    void cancel() {
        call.cancel("the watch is no longer read", null);
    }

    /** Waits for a response, and returns all that have arrived; none if the stream has ended. */
    List<byte[]> takeAll() throws StatusException, InterruptedException {
        List<byte[]> taken;
        boolean wasFull;
        synchronized (this) {
            while (responses.isEmpty() && end == null) {
                wait();
            }
            if (responses.isEmpty() && end != null && !end.isOk()) {
                throw end.asException();
            }
            taken = responses;
            wasFull = bytes >= READ_AHEAD_BYTES;
            responses = new ArrayList<>();
            bytes = 0;
        }
        if (wasFull) {
            call.request(1);
        }
        return taken;
    }
}

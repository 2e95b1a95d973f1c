package io.jangada.client;

import com.google.protobuf.MessageLite;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;

import org.jspecify.annotations.Nullable;

/** Makes a call with a stream of responses look unary, by merging them as protobuf messages. */
final class MergingCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
    MergingCall(ClientCall<Q, R> streaming) {
        super(streaming);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        super.start(
                new SimpleForwardingClientCallListener<R>(listener) {
                    private MessageLite.@Nullable Builder merged;

                    @Override
                    public void onMessage(R response) {
                        MessageLite part = (MessageLite) response;
                        merged = merged == null ? part.toBuilder() : merged.mergeFrom(part);
                        request(1);
                    }

                    @Override
                    @SuppressWarnings("unchecked") // The builder came from an R.
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk() && merged != null) {
                            listener.onMessage((R) merged.build());
                        }
                        listener.onClose(status, trailers);
                    }
                },
                headers);
    }
}

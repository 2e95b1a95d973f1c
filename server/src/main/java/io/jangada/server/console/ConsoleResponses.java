package io.jangada.server.console;

import com.google.protobuf.Struct;

import io.grpc.stub.StreamObserver;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.ResponseMemory;
import io.jangada.server.etcd.rpc.ResponseReservation;

/** Sends the responses of the console's own calls, within the memory limit of all responses. */
final class ConsoleResponses {
    private ConsoleResponses() {}

    /** Ends the call with {@code response}, or with an error if the memory is used up. */
    static void send(
            ResponseMemory memory, CallContext call, Record response, StreamObserver<Struct> out) {
        Struct message = ConsoleJson.toStruct(response);
        ResponseReservation reservation = memory.newReservation(call);
        if (!reservation.tryResize(ResponseMemory.costOfWhole(call, message.getSerializedSize()))) {
            out.onError(memory.exhausted());
            return;
        }
        reservation.watchWhole();
        out.onNext(message);
        out.onCompleted();
    }
}

package io.jangada.transport.internal.socket;

import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.codec.StreamMessage;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.security.cert.X509Certificate;

/** The called end of a stream. It delivers nothing until {@link #resume}. Thread-safe. */
public interface InboundStream {
    /** Returns null if none is required. */
    @Nullable X509Certificate callerCertificate();

    @Nullable SocketAddress callerAddress();

    /** Returns null if the sockets do not count chunks. */
    @Nullable ChunkCounter chunks();

    /**
     * Lifts the limits of a connection whose caller is unknown.
     *
     * @param onRaftLoop whether to move the connection to the Raft thread, if it is not there yet
     */
    default void trust(boolean onRaftLoop) {}

    /** Sends the response's headers. */
    void accept();

    /**
     * Delivers messages until the listener returns false. Call it only while the stream is paused.
     */
    void resume();

    /** Sends a message on an accepted stream. */
    void send(StreamMessage message);

    /** Does nothing if the stream has ended. */
    void close(Status status, Headers trailers);

    default void close(Status status) {
        close(status, new Headers());
    }

    /** Ends the stream with its only response. */
    default void respond(Bytes response) {
        accept();
        send(new StreamMessage.Encoded(response));
        close(Status.OK);
    }

    /** Closes the stream, and returns the listener for its {@link StreamHandler}. */
    default StreamListener refuse(Status status) {
        close(status);
        return StreamListener.NONE;
    }
}

/**
 * The network transport between members, over gRPC.
 *
 * <p>Create a {@link io.jangada.transport.GrpcTransport} from {@link
 * io.jangada.transport.TransportSettings} and an {@link io.jangada.transport.IncarnationFile}, and
 * pass it to the member as its {@link io.jangada.node.Transport}. {@link
 * io.jangada.transport.PeerTls} adds TLS.
 *
 * <p>Each member opens three connections to every peer, for control messages, appends and snapshot
 * chunks. Each carries a one-way stream of frames, and responses travel on the peer's own streams.
 * Sending never blocks: a frame that does not fit into its queue is dropped, and Raft retransmits
 * what it needs.
 *
 * <p>{@code transport/DESIGN.md} describes the handshake and the wire format.
 */
@NullMarked
package io.jangada.transport;

import org.jspecify.annotations.NullMarked;

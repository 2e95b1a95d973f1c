package io.jangada.node.internal.wire;

import io.jangada.node.Frame;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.internal.wire.RepairMessage.EntryResponse;
import io.jangada.node.internal.wire.RepairMessage.PatchRequest;
import io.jangada.node.internal.wire.RepairMessage.PatchResponse;
import io.jangada.node.internal.wire.RepairMessage.SnapshotRequest;
import io.jangada.node.internal.wire.RepairMessage.SnapshotResponse;
import io.jangada.node.internal.wire.RepairMessage.TermRequest;
import io.jangada.node.internal.wire.RepairMessage.TermResponse;
import io.jangada.node.internal.wire.RepairMessage.TurnRequest;
import io.jangada.node.internal.wire.RepairMessage.TurnResponse;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Message;
import io.jangada.raft.Sizes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.Codec;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Carries a {@link RepairMessage} as the payload of a {@link Message.SnapshotChunk} for index 0,
 * which no snapshot has. Every transport thus delivers it, on the connection for bulk data.
 */
final class RepairCodec {
    private static final byte ENTRY_REQUEST = 1;
    private static final byte ENTRY_RESPONSE = 2;
    private static final byte SNAPSHOT_REQUEST = 3;
    private static final byte SNAPSHOT_RESPONSE = 4;
    private static final byte TURN_REQUEST = 16;
    private static final byte TURN_RESPONSE = 17;
    private static final byte PATCH_REQUEST = 18;
    private static final byte PATCH_RESPONSE = 19;
    private static final byte TERM_REQUEST = 20;
    private static final byte TERM_RESPONSE = 21;

    private RepairCodec() {}

    static Frame encode(long group, long durableTerm, RepairMessage message) {
        Bytes bytes = Bytes.owned(encode(message).array());
        return new Frame(
                group,
                new Message.SnapshotChunk(
                        durableTerm, PeerCodec.NO_SNAPSHOT, 0, 0, Sizes.of(bytes.size())),
                List.of(new Payload(Payload.Kind.COMMAND, bytes)));
    }

    private static ByteBuffer encode(RepairMessage message) {
        return switch (message) {
            case EntryRequest(long first, long last, long entryTerm) ->
                    start(ENTRY_REQUEST, 24).putLong(first).putLong(last).putLong(entryTerm);
            case EntryResponse response -> encodeEntries(response);
            case SnapshotRequest(long minIndex) -> start(SNAPSHOT_REQUEST, 8).putLong(minIndex);
            case SnapshotResponse response -> encodeOffer(response);
            case PatchRequest(Bytes request) ->
                    start(PATCH_REQUEST, request.size()).put(request.buffer());
            case PatchResponse(Bytes patch) ->
                    start(PATCH_RESPONSE, patch.size()).put(patch.buffer());
            case TermRequest(long index) -> start(TERM_REQUEST, 8).putLong(index);
            case TermResponse(long index, long term, long first, long proposal, long fingerprint) ->
                    start(TERM_RESPONSE, 40)
                            .putLong(index)
                            .putLong(term)
                            .putLong(first)
                            .putLong(proposal)
                            .putLong(fingerprint);
            case TurnRequest() -> start(TURN_REQUEST, 0);
            case TurnResponse(boolean granted) ->
                    start(TURN_RESPONSE, 1).put((byte) (granted ? 1 : 0));
        };
    }

    private static ByteBuffer start(byte type, int bodyBytes) {
        return ByteBuffer.allocate(1 + bodyBytes).put(type);
    }

    private static ByteBuffer encodeEntries(EntryResponse response) {
        int bytes = 17 + response.payloads().stream().mapToInt(each -> 5 + each.size()).sum();
        ByteBuffer to = start(ENTRY_RESPONSE, bytes);
        to.putLong(response.first()).putLong(response.entryTerm());
        to.put((byte) response.availability().code);
        for (Payload payload : response.payloads()) {
            to.put((byte) payload.kind().code()).putInt(payload.size());
            payload.bytes().writeTo(to);
        }
        return to;
    }

    private static ByteBuffer encodeOffer(SnapshotResponse response) {
        Snapshot offer = response.offer();
        Bytes encoded =
                offer == null
                        ? Bytes.EMPTY
                        : Codec.encode(
                                new Message.InstallSnapshot(offer.lastIncludedTerm(), offer));
        ByteBuffer to = start(SNAPSHOT_RESPONSE, 1 + encoded.size());
        encoded.writeTo(to.put((byte) (response.preparing() ? 1 : 0)));
        return to;
    }

    /** Returns null if the payloads are malformed, or a message of a later release. */
    static @Nullable RepairMessage decode(List<Payload> payloads) {
        if (payloads.size() != 1) {
            return null;
        }
        ByteBuffer from = payloads.getFirst().bytes().buffer();
        try {
            RepairMessage message =
                    switch (from.get()) {
                        case ENTRY_REQUEST -> decodeRequest(from);
                        case ENTRY_RESPONSE -> decodeEntries(from);
                        case SNAPSHOT_REQUEST -> new SnapshotRequest(from.getLong());
                        case SNAPSHOT_RESPONSE -> decodeOffer(from);
                        case TURN_REQUEST -> new TurnRequest();
                        case TURN_RESPONSE -> new TurnResponse(from.get() != 0);
                        case PATCH_REQUEST -> new PatchRequest(takeRest(from));
                        case PATCH_RESPONSE -> new PatchResponse(takeRest(from));
                        case TERM_REQUEST -> new TermRequest(from.getLong());
                        case TERM_RESPONSE ->
                                new TermResponse(
                                        from.getLong(),
                                        from.getLong(),
                                        from.getLong(),
                                        from.getLong(),
                                        from.getLong());
                        default -> null;
                    };
            return from.hasRemaining() ? null : message;
        } catch (BufferUnderflowException | Malformed malformed) {
            return null;
        }
    }

    private static @Nullable RepairMessage decodeRequest(ByteBuffer from) {
        long first = from.getLong();
        long last = from.getLong();
        long entryTerm = from.getLong();
        boolean valid = first > 0 && last >= first && last - first < RepairMessage.ENTRIES_MAX;
        return valid ? new EntryRequest(first, last, entryTerm) : null;
    }

    private static @Nullable RepairMessage decodeEntries(ByteBuffer from) throws Malformed {
        long first = from.getLong();
        long entryTerm = from.getLong();
        byte code = from.get();
        List<Payload> payloads = new ArrayList<>();
        while (from.hasRemaining() && payloads.size() < RepairMessage.ENTRIES_MAX) {
            Payload payload = decodePayload(from);
            if (payload == null) {
                return null;
            }
            payloads.add(payload);
        }
        for (Availability availability : Availability.values()) {
            if (availability.code == code
                    && (availability == Availability.INTACT) != payloads.isEmpty()) {
                return new EntryResponse(first, entryTerm, availability, payloads);
            }
        }
        return null;
    }

    private static @Nullable Payload decodePayload(ByteBuffer from) throws Malformed {
        byte code = from.get();
        int size = from.getInt();
        if (size < 0 || size > from.remaining()) {
            return null;
        }
        Bytes bytes = Bytes.copyOf(from.slice(from.position(), size));
        from.position(from.position() + size);
        if (code == Payload.Kind.CONFIGURATION.code()) {
            Codec.decodeMembers(bytes); // Throws if it is malformed.
        }
        for (Payload.Kind kind : Payload.Kind.values()) {
            if (kind.code() == code) {
                return new Payload(kind, bytes);
            }
        }
        return null;
    }

    private static @Nullable RepairMessage decodeOffer(ByteBuffer from) throws Malformed {
        boolean preparing = from.get() != 0;
        if (!from.hasRemaining()) {
            return new SnapshotResponse(null, preparing);
        }
        Message offer = Codec.decodeMessage(takeRest(from), 0);
        return offer instanceof Message.InstallSnapshot install
                ? new SnapshotResponse(install.snapshot(), preparing)
                : null;
    }

    private static Bytes takeRest(ByteBuffer from) {
        Bytes rest = Bytes.copyOf(from.slice());
        from.position(from.limit());
        return rest;
    }
}

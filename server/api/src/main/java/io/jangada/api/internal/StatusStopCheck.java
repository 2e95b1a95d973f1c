package io.jangada.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The answer to a Status call that asks whether a member can be stopped. Like {@link
 * StatusVersions}, question and answer travel in fields that etcd's schema lacks. The call so has
 * the access rules of the status, which a member serves in every state.
 *
 * @param explanation lines for an operator
 */
public record StatusStopCheck(boolean allowed, String explanation) {
    private static final int MEMBER_FIELD = 1000;
    private static final int ALLOWED_FIELD = 1003;
    private static final int EXPLANATION_FIELD = 1004;

    /** Returns a request that asks about the member with this ID. */
    public static StatusRequest request(long member) {
        return StatusRequest.newBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder()
                                .mergeField(
                                        MEMBER_FIELD,
                                        UnknownFieldSet.Field.newBuilder()
                                                .addVarint(member)
                                                .build())
                                .build())
                .build();
    }

    /** Returns the ID of the member that a request asks about, if any. */
    public static OptionalLong memberOf(StatusRequest request) {
        List<Long> ids = request.getUnknownFields().getField(MEMBER_FIELD).getVarintList();
        return ids.isEmpty() ? OptionalLong.empty() : OptionalLong.of(ids.getLast());
    }

    /** Reads the answer. A server that does not know the question gives none. */
    public static Optional<StatusStopCheck> of(StatusResponse response) {
        UnknownFieldSet fields = response.getUnknownFields();
        List<ByteString> text = fields.getField(EXPLANATION_FIELD).getLengthDelimitedList();
        boolean allowed = fields.getField(ALLOWED_FIELD).getVarintList().equals(List.of(1L));
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(new StatusStopCheck(allowed, text.getLast().toStringUtf8()));
    }

    /** Returns the fields for {@link StatusResponse.Builder#mergeUnknownFields}. */
    public UnknownFieldSet toFields() {
        return UnknownFieldSet.newBuilder()
                .mergeVarintField(ALLOWED_FIELD, allowed ? 1 : 0)
                .mergeLengthDelimitedField(EXPLANATION_FIELD, ByteString.copyFromUtf8(explanation))
                .build();
    }
}

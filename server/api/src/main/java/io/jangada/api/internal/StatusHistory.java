package io.jangada.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.jangada.api.etcdserverpb.StatusResponse;

import java.util.List;

/**
 * The history that a member's store belongs to. Like {@link StatusVersions}, it travels in fields
 * of a {@link StatusResponse} that etcd's schema lacks.
 *
 * @param id the current history; 0 if the store has none
 * @param ancestry all histories of the store in the server's encoding; empty if not reported
 */
public record StatusHistory(long id, ByteString ancestry) {
    private static final int ID_FIELD = 1010;
    private static final int ANCESTRY_FIELD = 1011;

    /** Reads the history from a response of any server. */
    public static StatusHistory of(StatusResponse response) {
        UnknownFieldSet fields = response.getUnknownFields();
        List<Long> id = fields.getField(ID_FIELD).getFixed64List();
        List<ByteString> ancestry = fields.getField(ANCESTRY_FIELD).getLengthDelimitedList();
        return new StatusHistory(
                id.isEmpty() ? 0 : id.getLast(),
                ancestry.isEmpty() ? ByteString.EMPTY : ancestry.getLast());
    }

    /** Returns the fields for {@link StatusResponse.Builder#mergeUnknownFields}. */
    public UnknownFieldSet toFields() {
        return UnknownFieldSet.newBuilder()
                .mergeField(ID_FIELD, UnknownFieldSet.Field.newBuilder().addFixed64(id).build())
                .mergeLengthDelimitedField(ANCESTRY_FIELD, ancestry)
                .build();
    }
}

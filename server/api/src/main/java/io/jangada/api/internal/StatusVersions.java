package io.jangada.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;

import io.jangada.api.etcdserverpb.StatusResponse;

import java.util.List;

/**
 * Jangada's addition to a {@link StatusResponse}. It travels in fields that etcd's schema lacks, so
 * etcd's clients skip it and the JSON gateway omits it.
 *
 * @param release the member's release, as major.minor.patch; empty if not reported
 * @param clusterVersion the cluster version that the member has applied; 0 if not reported
 * @param maxClusterVersion the highest cluster version that the member allows; 0 if not reported
 */
public record StatusVersions(String release, int clusterVersion, int maxClusterVersion) {
    private static final int RELEASE_FIELD = 1000;
    private static final int CLUSTER_VERSION_FIELD = 1001;
    private static final int MAX_CLUSTER_VERSION_FIELD = 1002;

    /** Reads the versions from a response of any server. */
    public static StatusVersions of(StatusResponse response) {
        UnknownFieldSet fields = response.getUnknownFields();
        List<ByteString> release = fields.getField(RELEASE_FIELD).getLengthDelimitedList();
        return new StatusVersions(
                release.isEmpty() ? "" : release.getLast().toStringUtf8(),
                number(fields.getField(CLUSTER_VERSION_FIELD)),
                number(fields.getField(MAX_CLUSTER_VERSION_FIELD)));
    }

    private static int number(Field field) {
        return field.getVarintList().isEmpty() ? 0 : field.getVarintList().getLast().intValue();
    }

    /** Returns the fields for {@link StatusResponse.Builder#setUnknownFields}. */
    public UnknownFieldSet toFields() {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(RELEASE_FIELD, ByteString.copyFromUtf8(release))
                .mergeVarintField(CLUSTER_VERSION_FIELD, clusterVersion)
                .mergeVarintField(MAX_CLUSTER_VERSION_FIELD, maxClusterVersion)
                .build();
    }
}

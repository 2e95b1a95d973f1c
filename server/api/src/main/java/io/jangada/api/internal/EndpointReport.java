package io.jangada.api.internal;

import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.StatusResponse;

/**
 * What an endpoint has told {@code jangada recover}.
 *
 * <p>Internal to Jangada: public only for its other modules.
 *
 * @param failure why there is no status; empty if there is one
 * @param isSilent whether the failure shows no sign of a running member, as a refused login would
 * @param members empty if the endpoint has not listed them
 */
public record EndpointReport(
        String endpoint,
        String failure,
        boolean isSilent,
        StatusResponse status,
        MemberListResponse members) {
    public static EndpointReport failed(String endpoint, String failure, boolean isSilent) {
        return new EndpointReport(
                endpoint,
                failure,
                isSilent,
                StatusResponse.getDefaultInstance(),
                MemberListResponse.getDefaultInstance());
    }

    /** Whether one of the errors of a status says that members disagree about their history. */
    public static boolean isHistoryAlarm(String error) {
        return error.startsWith("TWO HISTORIES") || error.startsWith("LOST ENTRIES");
    }
}

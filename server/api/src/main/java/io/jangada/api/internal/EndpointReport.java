package io.jangada.api.internal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;

import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.StatusResponse;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * What an endpoint has told {@code jangada recover}. The client asks, and pipes the reports to the
 * server's program, which can read the other copies. Both ends belong to one release.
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

    public static void writeAll(List<EndpointReport> reports, OutputStream to) throws IOException {
        CodedOutputStream out = CodedOutputStream.newInstance(to);
        out.writeUInt32NoTag(reports.size());
        for (EndpointReport report : reports) {
            out.writeStringNoTag(report.endpoint);
            out.writeStringNoTag(report.failure);
            out.writeBoolNoTag(report.isSilent);
            out.writeMessageNoTag(report.status);
            out.writeMessageNoTag(report.members);
        }
        out.flush();
    }

    /** Throws if the list is cut short, because a missing report could be the leader's. */
    public static List<EndpointReport> readAll(InputStream from) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(from);
        List<EndpointReport> reports = new ArrayList<>();
        for (int left = in.readUInt32(); left > 0; left--) {
            reports.add(
                    new EndpointReport(
                            in.readString(),
                            in.readString(),
                            in.readBool(),
                            StatusResponse.parseFrom(in.readBytes()),
                            MemberListResponse.parseFrom(in.readBytes())));
        }
        return reports;
    }

    /** Whether one of the errors of a status says that members disagree about their history. */
    public static boolean isHistoryAlarm(String error) {
        return error.startsWith("TWO HISTORIES") || error.startsWith("LOST ENTRIES");
    }
}

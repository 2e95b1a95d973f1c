package io.jangada.server.etcd.rpc;

import static com.google.protobuf.CodedOutputStream.computeUInt64Size;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;

import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.MessagePart;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The header of a response. The field has the same name and number in all of etcd's responses. */
public record HeaderField(long clusterId, long memberId, long revision, long raftTerm)
        implements MessagePart {
    private static final Field HEADER =
            new Field(RangeResponse.getDescriptor(), RangeResponse.HEADER_FIELD_NUMBER);
    private static final Field CLUSTER_ID = fieldOfHeader(ResponseHeader.CLUSTER_ID_FIELD_NUMBER);
    private static final Field MEMBER_ID = fieldOfHeader(ResponseHeader.MEMBER_ID_FIELD_NUMBER);
    private static final Field REVISION = fieldOfHeader(ResponseHeader.REVISION_FIELD_NUMBER);
    private static final Field RAFT_TERM = fieldOfHeader(ResponseHeader.RAFT_TERM_FIELD_NUMBER);

    private static Field fieldOfHeader(int number) {
        return new Field(ResponseHeader.getDescriptor(), number);
    }

    private int contentBytes() {
        return CLUSTER_ID.sizeOfNumber(clusterId)
                + MEMBER_ID.sizeOfNumber(memberId)
                + REVISION.sizeOfNumber(revision)
                + RAFT_TERM.sizeOfNumber(raftTerm);
    }

    @Override
    public long bytes() {
        return HEADER.sizeOfMessage(contentBytes());
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.beginMessage(HEADER, contentBytes());
        out.writeNumber(CLUSTER_ID, clusterId);
        out.writeNumber(MEMBER_ID, memberId);
        out.writeNumber(REVISION, revision);
        out.writeNumber(RAFT_TERM, raftTerm);
        out.endMessage(HEADER);
    }

    /** Returns an encoded response that has only this header, without creating the header. */
    static byte[] encode(long clusterId, long memberId, long revision, long raftTerm) {
        int contentBytes =
                computeUInt64Size(ResponseHeader.CLUSTER_ID_FIELD_NUMBER, clusterId)
                        + computeUInt64Size(ResponseHeader.MEMBER_ID_FIELD_NUMBER, memberId)
                        + computeUInt64Size(ResponseHeader.REVISION_FIELD_NUMBER, revision)
                        + computeUInt64Size(ResponseHeader.RAFT_TERM_FIELD_NUMBER, raftTerm);
        byte[] response = new byte[(int) HEADER.sizeOfMessage(contentBytes)];
        CodedOutputStream out = CodedOutputStream.newInstance(response);
        try {
            out.writeTag(RangeResponse.HEADER_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(contentBytes);
            out.writeUInt64(ResponseHeader.CLUSTER_ID_FIELD_NUMBER, clusterId);
            out.writeUInt64(ResponseHeader.MEMBER_ID_FIELD_NUMBER, memberId);
            out.writeUInt64(ResponseHeader.REVISION_FIELD_NUMBER, revision);
            out.writeUInt64(ResponseHeader.RAFT_TERM_FIELD_NUMBER, raftTerm);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return response;
    }
}

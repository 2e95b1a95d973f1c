package io.jangada.server.etcd.rpc;

import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.MessagePart;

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
}

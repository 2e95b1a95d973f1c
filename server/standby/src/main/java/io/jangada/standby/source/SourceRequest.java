package io.jangada.standby.source;

import com.google.protobuf.MessageLite;

import io.jangada.kv.Command;
import io.jangada.kv.auth.AuthCommand;

/** What a standby asks of its source for a client. */
public sealed interface SourceRequest {
    /** A put, a delete, a transaction, a compaction, or the grant or revocation of a lease. */
    record Write(Command command) implements SourceRequest {}

    /**
     * @param original the client's request, since etcd takes a password only in plain text
     */
    record ChangeUsers(AuthCommand change, MessageLite original) implements SourceRequest {}

    /** Renews a lease, or reads its remaining time. Unlike the others, it may be repeated. */
    record LeaseQuery(boolean renew, long id) implements SourceRequest {}
}

package io.jangada.server.etcd.state;

import com.google.common.base.CaseFormat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.kv.Refusal;
import io.jangada.node.Reason;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The errors that the services return, each with its gRPC code and text. Clients match on the text,
 * so it must not change.
 */
public enum EtcdError {
    KEY_NOT_PROVIDED(Status.Code.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(Status.Code.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(Status.Code.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(Status.Code.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPERATIONS(RequestErrors.TOO_MANY_OPERATIONS),
    DUPLICATE_KEY(Status.Code.INVALID_ARGUMENT, "duplicate key given in txn request"),
    INVALID_SORT_OPTION(Status.Code.INVALID_ARGUMENT, "invalid sort option"),
    INVALID_COMPARE(Status.Code.INVALID_ARGUMENT, "invalid compare in txn request"),
    TOO_LARGE(Status.Code.INVALID_ARGUMENT, "request is too large"),
    LEASE_NOT_FOUND(Status.Code.NOT_FOUND, "requested lease not found"),
    LEASE_EXISTS(Status.Code.FAILED_PRECONDITION, "lease already exists"),
    LEASE_TTL_TOO_LARGE(Status.Code.OUT_OF_RANGE, "too large lease TTL"),
    NO_SPACE(Status.Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    TOO_MANY_REQUESTS(RequestErrors.TOO_MANY_REQUESTS),
    COMPACTED(Status.Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(Status.Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    USER_EMPTY(Status.Code.INVALID_ARGUMENT, "user name is empty"),
    ROLE_EMPTY(Status.Code.INVALID_ARGUMENT, "role name is empty"),
    USER_EXISTS(Status.Code.FAILED_PRECONDITION, "user name already exists"),
    USER_NOT_FOUND(Status.Code.FAILED_PRECONDITION, "user name not found"),
    ROLE_EXISTS(Status.Code.FAILED_PRECONDITION, "role name already exists"),
    ROLE_NOT_FOUND(Status.Code.FAILED_PRECONDITION, "role name not found"),
    ROLE_NOT_GRANTED(Status.Code.FAILED_PRECONDITION, "role is not granted to the user"),
    PERMISSION_NOT_GRANTED(
            Status.Code.FAILED_PRECONDITION, "permission is not granted to the role"),
    PERMISSION_DENIED(Status.Code.PERMISSION_DENIED, "permission denied"),
    OLD_AUTH_REVISION(Status.Code.INVALID_ARGUMENT, "revision of auth store is old"),
    NO_ROOT_USER(Status.Code.FAILED_PRECONDITION, "root user does not exist"),
    NO_ROOT_ROLE(Status.Code.FAILED_PRECONDITION, "root user does not have root role"),
    INVALID_AUTH_MANAGEMENT(Status.Code.INVALID_ARGUMENT, "invalid auth management"),
    AUTH_NOT_ENABLED(Status.Code.FAILED_PRECONDITION, "authentication is not enabled"),
    WRONG_PASSWORD(
            Status.Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
    INVALID_TOKEN(Status.Code.UNAUTHENTICATED, "invalid auth token"),
    /** Not in etcd. After this code, clients open their stream again, and then log in. */
    LOGIN_ENDED(
            Status.Code.UNAVAILABLE,
            "the user of this call has signed out, has a new password or was deleted"),
    PERMISSION_NOT_GIVEN(Status.Code.INVALID_ARGUMENT, "permission not given"),
    BAD_URLS(Status.Code.INVALID_ARGUMENT, "given member URLs are invalid"),
    MEMBER_NOT_FOUND(Status.Code.NOT_FOUND, "member not found"),
    MEMBER_EXISTS(Status.Code.FAILED_PRECONDITION, "member ID already exist"),
    PEER_URLS_EXIST(Status.Code.FAILED_PRECONDITION, "Peer URLs already exists"),
    NOT_ENOUGH_STARTED(
            Status.Code.FAILED_PRECONDITION,
            "re-configuration failed due to not enough started members"),
    NOT_A_LEARNER(Status.Code.FAILED_PRECONDITION, "can only promote a learner member"),
    LEARNER_NOT_READY(
            Status.Code.FAILED_PRECONDITION,
            "can only promote a learner member which is in sync with leader"),
    TOO_MANY_LEARNERS(Status.Code.FAILED_PRECONDITION, "too many learner members in cluster"),
    /** Not in etcd, which has no such limit. */
    TOO_MANY_MEMBERS(Status.Code.FAILED_PRECONDITION, "too many members in cluster"),
    /** Not in etcd, which waits for a slow client. */
    SNAPSHOT_STUCK(
            Status.Code.ABORTED, "snapshot stopped: the client has taken too little for too long"),
    SNAPSHOT_KEEPS_DISK(
            Status.Code.ABORTED,
            "snapshot stopped: it keeps too much compacted history on the member's disk; save it"
                    + " faster, or while less is written"),
    SNAPSHOT_NAME_TOO_LONG(
            Status.Code.FAILED_PRECONDITION,
            "etcd's snapshot format cannot hold a user or role whose name exceeds 32768 bytes;"
                    + " delete it, or use the backup format jangada"),
    NOT_FOR_LEARNERS(Status.Code.FAILED_PRECONDITION, "rpc not supported for learner"),
    UNHEALTHY(Status.Code.UNAVAILABLE, "unhealthy cluster"),
    CORRUPT(Status.Code.DATA_LOSS, "corrupt cluster"),
    NO_LEADER(Status.Code.UNAVAILABLE, "no leader"),
    /** Not in etcd. Clients repeat even a write after it, so the call must have had no effect. */
    BEHIND(Status.UNAVAILABLE.withDescription(RequestErrors.BEHIND_TEXT).asRuntimeException()),
    /** Not in etcd. A write has reached the log after a fence, and has had no effect. */
    READ_ONLY(
            Status.FAILED_PRECONDITION
                    .withDescription("jangada: this cluster is fenced")
                    .asRuntimeException()),
    NOT_LEADER(Status.Code.FAILED_PRECONDITION, "not leader"),
    BAD_TRANSFEREE(Status.Code.FAILED_PRECONDITION, "bad leader transferee"),
    /** etcd also uses the code {@code UNKNOWN} here. */
    TRANSFER_TIMED_OUT(Status.Code.UNKNOWN, "request timed out, leader transfer took too long"),
    BAD_DOWNGRADE(Status.Code.INVALID_ARGUMENT, "invalid downgrade target version"),
    NO_DOWNGRADE(Status.Code.FAILED_PRECONDITION, "no inflight downgrade job"),
    STOPPED(Status.Code.UNAVAILABLE, "server stopped"),
    TIMED_OUT(Status.Code.UNAVAILABLE, "request timed out"),
    LEADER_FAILED(
            Status.Code.UNAVAILABLE, "request timed out, possibly due to previous leader failure"),
    CONNECTION_LOST(Status.Code.UNAVAILABLE, "request timed out, possibly due to connection lost");

    private final String text;

    /** Created once, because rejecting must stay cheap under overload. */
    @SuppressWarnings("ImmutableEnumChecker") // Never modified: it has no cause to set.
    private final StatusRuntimeException exception;

    EtcdError(Status.Code code, String text) {
        this(code.toStatus().withDescription("etcdserver: " + text).asRuntimeException());
    }

    EtcdError(StatusRuntimeException exception) {
        this.text = Objects.requireNonNull(exception.getStatus().getDescription());
        this.exception = exception;
    }

    /** Returns the text, including the prefix {@code etcdserver: }. */
    public String text() {
        return text;
    }

    /** Returns the status with a reason after the text by which clients know it. */
    public Status because(String reason) {
        return status().withDescription(text() + ": " + reason);
    }

    public Status status() {
        return exception.getStatus();
    }

    public StatusRuntimeException exception() {
        return exception;
    }

    /** All refusals but one have the name of their error. */
    public static EtcdError of(Refusal refusal) {
        return refusal == Refusal.NOT_KEEPER ? NOT_LEADER : valueOf(refusal.name());
    }

    /** Throws the error for the verdict of a check, unless that is null. */
    public static void throwIfRefused(@Nullable Refusal refusal) {
        if (refusal != null) {
            throw of(refusal).exception();
        }
    }

    public static EtcdError of(Reason reason) {
        return switch (reason) {
            case BUSY -> TOO_MANY_REQUESTS;
            case BEHIND -> BEHIND;
            // etcd stops when its disk is full. Clients and operators know this error from its
            // quota.
            case NO_SPACE -> NO_SPACE;
            // As in etcd, a request that found no leader reports a timeout.
            case NO_LEADER, TIMED_OUT -> TIMED_OUT;
            case TOO_LARGE -> TOO_LARGE;
            case STOPPED -> STOPPED;
        };
    }

    /** Returns the error as Go prints a gRPC status, for use inside a response message. */
    public String asGoStatusText() {
        return asGoStatusText(exception.getStatus());
    }

    /** Like {@link #asGoStatusText()}, for any status. */
    public static String asGoStatusText(Status status) {
        String code =
                CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, status.getCode().name());
        return "rpc error: code = " + code + " desc = " + status.getDescription();
    }
}

package io.jangada.server.audit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.CallObserver;
import io.jangada.kv.Result;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/**
 * Collects what one call's line says, and writes it when the call's status is decided, if it gets
 * one. Thread-safe.
 */
public final class CallAudit implements CallObserver {
    private static final String OK = "ok";
    private static final String REFUSED = "refused";
    private static final String UNKNOWN = "unknown";
    private static final String FAILED = "failed";

    private final AuditLog log;
    private final BooleanSupplier authEnabled;
    private final CallContext context;
    private final MethodDescriptor<?, ?> method;
    private final boolean awaitedAtStop;

    // Guarded by this.
    private MethodKind kind;
    private @Nullable RequestSummary request;
    private String loginName = "";
    private boolean responded;
    private boolean executed;
    private long revision;
    private @Nullable Boolean succeeded;
    private long deleted = -1;
    private boolean finished;

    /**
     * @param authEnabled whether a call needs a user
     */
    public CallAudit(
            AuditLog log,
            BooleanSupplier authEnabled,
            CallContext context,
            MethodDescriptor<?, ?> method) {
        this.log = log;
        this.authEnabled = authEnabled;
        this.context = context;
        this.method = method;
        this.kind = MethodKind.of(method.getFullMethodName());
        this.awaitedAtStop = kind.mayHaveEffect();
        if (awaitedAtStop) {
            log.onCallStarted(this);
        }
    }

    @Override
    public synchronized void onRequest(Object message) {
        if (request == null && method.getType().clientSendsOneMessage()) {
            request = RequestSummary.of(message);
            kind = kind.refine(message);
            if (message instanceof AuthenticateRequest login) {
                loginName = login.getName();
            }
        }
    }

    @Override
    public synchronized void onResponse(Object response) {
        if (request != null && !responded && !executed && response instanceof Message message) {
            request.add(message);
            FieldDescriptor field = message.getDescriptorForType().findFieldByName("header");
            if (field != null && message.getField(field) instanceof ResponseHeader header) {
                revision = header.getRevision();
            }
        }
        responded = true;
    }

    @Override
    public synchronized void onResult(Result.Answer result) {
        executed = true;
        revision = result.revision();
        if (result instanceof Result.TxnResult txn && method.getFullMethodName().endsWith("/Txn")) {
            succeeded = txn.succeeded();
        } else if (result instanceof Result.DeleteResult delete) {
            deleted = delete.deleted();
        }
    }

    @Override
    public void onClosed(Status status, long elapsedNanos) {
        finish(status);
    }

    @Override
    public synchronized void onStreamRequest(Object message, @Nullable String refusal) {
        if (refusal != null) {
            Status status = KnownErrors.ofCancelReason(refusal);
            log.add(
                    AuditQueue.Lane.REFUSALS,
                    () -> line(RequestSummary.of(message)).addOutcome(REFUSED, status));
        } else if (log.includesReads()) {
            log.add(
                    AuditQueue.Lane.READS,
                    () -> line(RequestSummary.of(message)).addOutcome(OK, Status.OK));
        }
    }

    /** Writes the call's line, if it gets one. Later calls have no effect. */
    synchronized void finish(Status status) {
        if (finished) {
            return;
        }
        finished = true;
        try {
            if (kind.mayHaveEffect()) {
                finishChange(status);
            } else {
                finishRead(status);
            }
        } finally {
            if (awaitedAtStop) {
                log.onCallEnded(this);
            }
        }
    }

    private void finishChange(Status status) {
        boolean requested = request != null || !method.getType().clientSendsOneMessage();
        if (status.isOk() || executed) {
            add(AuditQueue.Lane.CHANGES, OK, status);
        } else if (requested && !KnownErrors.isRefusal(status)) {
            // A client that has not logged in must not gain the room of changes by cancelling
            // calls.
            boolean stranger =
                    context.userName().isEmpty()
                            && (kind == MethodKind.LOGIN || authEnabled.getAsBoolean());
            add(stranger ? AuditQueue.Lane.REFUSALS : AuditQueue.Lane.CHANGES, UNKNOWN, status);
        } else if (status.getCode() != Status.Code.CANCELLED) {
            add(AuditQueue.Lane.REFUSALS, REFUSED, status);
        }
    }

    /** Cancelling is the usual way to end a stream, so it is no refusal. */
    private void finishRead(Status status) {
        boolean served = status.isOk() || status.getCode() == Status.Code.CANCELLED;
        if (!served) {
            boolean refused = KnownErrors.isRefusal(status) || (request == null && !responded);
            add(AuditQueue.Lane.REFUSALS, refused ? REFUSED : FAILED, status);
        } else if (kind == MethodKind.READ && request != null && log.includesReads()) {
            add(AuditQueue.Lane.READS, status.isOk() || responded ? OK : FAILED, status);
        }
    }

    private void add(AuditQueue.Lane lane, String outcome, Status status) {
        log.add(
                lane,
                () -> {
                    AuditLine line =
                            line(
                                    request,
                                    status.isOk() && kind == MethodKind.LOGIN
                                            ? loginName
                                            : context.userName());
                    if (revision > 0) {
                        line.add("revision", revision);
                    }
                    if (succeeded != null) {
                        line.add("succeeded", succeeded);
                    }
                    if (deleted >= 0) {
                        line.add("deleted", deleted);
                    }
                    return line.addOutcome(outcome, status);
                });
    }

    private AuditLine line(RequestSummary summary) {
        return line(summary, context.userName());
    }

    private AuditLine line(@Nullable RequestSummary summary, String user) {
        return new AuditLine(kind)
                .addClient(user, context.sslSession(), context.clientAddress())
                .add("transport", context.transport())
                .add("operation", method.getFullMethodName())
                .add(summary);
    }
}

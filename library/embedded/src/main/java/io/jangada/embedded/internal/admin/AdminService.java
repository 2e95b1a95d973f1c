package io.jangada.embedded.internal.admin;

import io.jangada.embedded.Membership;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.StateComparison;
import io.jangada.embedded.StopVerdict;
import io.jangada.embedded.internal.client.ServedGroups;
import io.jangada.embedded.internal.remote.AdminRequest;
import io.jangada.embedded.internal.remote.AdminRow;
import io.jangada.embedded.internal.remote.ClientRequest;
import io.jangada.raft.Bytes;
import io.jangada.transport.internal.rpc.AdminCallService;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Runs the commands of {@code jangada raft} through the public API, each on a thread of its own.
 */
record AdminService(ServedGroups served, Authorizer authorizer, AdminLog log)
        implements AdminCallService.Handler {
    @Override
    public void authorize(AdminCallService.Caller caller) throws IOException {
        try {
            authorizer.requireAdministrator(caller, served.groups().peerAddress());
        } catch (Authorizer.RefusedException | RaftException refusal) {
            log.onTurnedAway(caller, String.valueOf(refusal.getMessage()), Runnable::run);
            throw refusal;
        }
    }

    @Override
    public void onOverload(AdminCallService.Caller caller, String reason) {
        log.onTurnedAway(caller, reason, Thread::startVirtualThread);
    }

    @Override
    public void handle(
            AdminCallService.Caller caller, Bytes bytes, AdminCallService.ResponseSink responses)
            throws IOException, InterruptedException {
        AdminRequest request = null;
        try {
            request = AdminRequest.decode(bytes);
            log.onRequested(caller, request);
            respond(request, responses);
        } catch (IOException | RuntimeException failure) {
            log.onFailed(caller, request, failure);
            throw failure;
        }
    }

    private void respond(AdminRequest request, AdminCallService.ResponseSink responses)
            throws IOException, InterruptedException {
        if (!request.cluster().isEmpty()) {
            served.requireCluster(request.cluster());
        }
        try {
            for (AdminRow row : execute(request, responses)) {
                responses.accept(row.encode());
            }
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            boolean unknown = cause instanceof RaftException raft && raft.mayHaveTakenEffect();
            throw new IOException(
                    cause.getMessage() + (unknown ? "; the command may still take effect" : ""),
                    failed);
        }
    }

    private List<AdminRow> execute(AdminRequest request, AdminCallService.ResponseSink responses)
            throws IOException, InterruptedException, ExecutionException {
        return switch (request.kind()) {
            case GROUPS -> AdminReports.groups(served.groups());
            case STATUS -> List.of(AdminReports.status(member(request)));
            case MEMBERS ->
                    change(request, node -> CompletableFuture.completedFuture(node.membership()));
            case ADD ->
                    place(request, node -> node.addMember(request.member(), request.argument(1)));
            case ADD_LEARNER ->
                    place(request, node -> node.addLearner(request.member(), request.argument(1)));
            case PROMOTE -> change(request, node -> node.promoteLearner(request.member()));
            case UPDATE ->
                    place(
                            request,
                            node -> node.changeAddress(request.member(), request.argument(1)));
            case REMOVE -> change(request, node -> node.removeMember(request.member()));
            case READMIT -> change(request, node -> node.readmitMember(request.member()));
            case TRANSFER_LEADER -> {
                RaftNode<?> node = member(request);
                var transfer =
                        request.arguments().isEmpty()
                                ? node.transferLeadership()
                                : node.transferLeadership(request.member());
                yield List.of(new AdminRow().with("leader", transfer.get()));
            }
            case BACKUP -> {
                member(request).backup(new ResponseStream(responses));
                yield List.of();
            }
            case BACKUP_LOCAL -> {
                member(request).backupLocal(new ResponseStream(responses));
                yield List.of();
            }
            case MOVE -> host(request).move();
            case ADD_REPLICA -> host(request).addReplica();
            case VERIFY -> host(request).verify();
            case DRAIN -> host(request).drain();
            case END_DRAIN -> host(request).endDrain();
            case HOST_STATUS -> host(request).status();
            case EVACUATE -> host(request).evacuate(responses);
            case REFILL -> host(request).refill(responses);
            case CANCEL_MOVES -> host(request).cancelMoves(responses);
            case RESTORE_HOST -> host(request).restore(responses);
            case CREATE_GROUP -> host(request).create();
            case REOPEN_GROUP -> host(request).reopen();
            case DELETE_GROUP -> host(request).delete(responses);
            case REMOVE_REPLICA -> host(request).removeReplica(responses);
            case FORCE_GROUP -> host(request).force(responses);
            case COMPARE_STATES -> {
                StateComparison states = member(request).compareStates().get();
                yield List.of(
                        new AdminRow()
                                .with("consistent", states.isConsistent())
                                .with("report", states));
            }
            case CAN_STOP -> {
                if (served.groups().host() != null
                        && request.group() == ClientRequest.NO_GROUP
                        && request.arguments().isEmpty()) {
                    yield List.of(HostStopCheck.run(served.groups()));
                }
                RaftNode<?> node = member(request);
                StopVerdict verdict =
                        node.canStop(request.arguments().isEmpty() ? node.id() : request.member())
                                .get();
                yield List.of(AdminRow.ofStopCheck(verdict.isAllowed(), verdict));
            }
        };
    }

    private RaftNode<?> member(AdminRequest request) {
        return served.groups().member(request.group()).facade();
    }

    private HostCommands host(AdminRequest request) throws IOException {
        RaftHost<?> host = served.groups().host();
        if (host == null) {
            throw new IOException("this command needs a RaftHost, but this is a single RaftNode");
        }
        return new HostCommands(host, served.groups(), request);
    }

    /** On a host, such a change would name a replica that no host creates. */
    private List<AdminRow> place(
            AdminRequest request, Function<RaftNode<?>, CompletableFuture<Membership>> change)
            throws IOException, InterruptedException, ExecutionException {
        if (served.groups().host() != null) {
            throw new IOException(
                    "this is a RaftHost, so use \"jangada raft add-replica\" or \"jangada raft"
                            + " move\"");
        }
        return change(request, change);
    }

    private List<AdminRow> change(
            AdminRequest request, Function<RaftNode<?>, CompletableFuture<Membership>> change)
            throws InterruptedException, ExecutionException {
        RaftNode<?> node = member(request);
        return AdminReports.members(node, change.apply(node).get());
    }

    private static final class ResponseStream extends OutputStream {
        private final AdminCallService.ResponseSink responses;

        ResponseStream(AdminCallService.ResponseSink responses) {
            this.responses = responses;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            responses.accept(Bytes.copyOf(ByteBuffer.wrap(bytes, offset, length)));
        }
    }
}

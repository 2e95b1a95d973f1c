package io.jangada.embedded.internal.admin;

import io.jangada.embedded.DirectoryReport;
import io.jangada.embedded.Membership;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.StopVerdict;
import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.client.ServedGroups;
import io.jangada.embedded.internal.remote.AdminRequest;
import io.jangada.embedded.internal.remote.AdminRow;
import io.jangada.embedded.internal.remote.ClientRequest;
import io.jangada.raft.Bytes;
import io.jangada.tls.Names;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.rpc.AdminCallService;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Runs the commands of {@code jangada raft} through the public API, each on a thread of its own.
 */
record AdminService(ServedGroups served, @Nullable PeerTls tls, Set<String> administrators)
        implements AdminCallService.Handler {
    private static final System.Logger LOG = System.getLogger(RaftNode.class.getName());

    /** The holder of a certificate for this member's host can act as this member anyway. */
    @Override
    public void authorize(@Nullable X509Certificate caller) throws IOException {
        if (tls == null) {
            return;
        }
        if (caller == null) {
            throw new IOException(
                    "administration needs mutual TLS, but this member asks for no certificate");
        }
        String name = Names.common(caller);
        String own = served.groups().peerAddress();
        if (!administrators.contains(name)
                && (own == null
                        || !tls.proof().test(caller, PeerUrls.parse("https://" + own).host()))) {
            throw new IOException(
                    "the certificate of %s neither names this member's host, nor is it among the builder's administrators"
                            .formatted(Arguments.quote(name)));
        }
    }

    @Override
    public void handle(Bytes bytes, AdminCallService.ResponseSink responses)
            throws IOException, InterruptedException {
        AdminRequest request = AdminRequest.decode(bytes);
        if (!request.cluster().isEmpty()) {
            served.requireCluster(request.cluster());
        }
        if (!request.kind().onlyReports()) {
            LOG.log(
                    Level.INFO,
                    "an administrator requests %s %s%s"
                            .formatted(
                                    request.kind(),
                                    request.arguments().stream().map(Arguments::quote).toList(),
                                    request.group() < 0 ? "" : " for group " + request.group()));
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
            case MOVE -> {
                host().moveReplica(request.group(), request.argument(0), request.argument(1)).get();
                yield List.of(
                        new AdminRow()
                                .with("group", request.group())
                                .with("from", request.argument(0))
                                .with("to", request.argument(1)));
            }
            case ADD_REPLICA -> {
                host().addReplica(request.group(), request.argument(0)).get();
                yield List.of(
                        new AdminRow()
                                .with("group", request.group())
                                .with("to", request.argument(0)));
            }
            case VERIFY -> {
                DirectoryReport report = host().verifyGroup(request.group()).get();
                yield List.of(AdminRow.ofVerification(report.isSound(), report));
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
            case DRAIN -> {
                host().drain().get();
                yield List.of(new AdminRow().with("drained", host().address()));
            }
        };
    }

    private RaftNode<?> member(AdminRequest request) {
        return served.groups().member(request.group());
    }

    private RaftHost<?> host() throws IOException {
        RaftHost<?> host = served.groups().host();
        if (host == null) {
            throw new IOException("this command needs a RaftHost, but this is a single RaftNode");
        }
        return host;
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

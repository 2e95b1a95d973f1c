package io.jangada.bench.library;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import com.google.protobuf.UnsafeByteOperations;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Sends the commands to jraft's leader over its RPC, as its counter example does. The request and
 * the response are two of jraft's own messages, so they use protobuf and not the slower Hessian.
 */
final class JraftRpcCluster implements LibraryCluster {
    private static final long TIMEOUT_MILLIS = 30_000;

    private final JraftLibraryCluster members;
    private final CliClientServiceImpl client = new CliClientServiceImpl();

    JraftRpcCluster(Path directory) throws IOException {
        members = new JraftLibraryCluster(1, directory);
        members.register(new CommandProcessor(members));
        client.init(new CliOptions());
    }

    private record CommandProcessor(LibraryCluster members)
            implements RpcProcessor<GetFileResponse> {
        @Override
        public void handleRequest(RpcContext context, GetFileResponse request) {
            members.propose(
                    request.getData().toByteArray(),
                    failure ->
                            context.sendResponse(
                                    ErrorResponse.newBuilder()
                                            .setErrorCode(failure == null ? 0 : 1)
                                            .setErrorMsg(Objects.requireNonNullElse(failure, ""))
                                            .build()));
        }

        @Override
        public String interest() {
            return GetFileResponse.class.getName();
        }
    }

    @Override
    public void propose(byte[] command, Consumer<@Nullable String> done) {
        var request =
                GetFileResponse.newBuilder()
                        .setEof(true)
                        .setData(UnsafeByteOperations.unsafeWrap(command));
        try {
            client.getRpcClient()
                    .invokeAsync(
                            members.leaderFor(command),
                            request.build(),
                            (response, failed) -> done.accept(failureOf(response, failed)),
                            TIMEOUT_MILLIS);
        } catch (RemotingException | InterruptedException failed) {
            done.accept(failed.toString());
        }
    }

    private static @Nullable String failureOf(Object response, @Nullable Throwable failed) {
        return response instanceof ErrorResponse status && status.getErrorCode() == 0
                ? null
                : String.valueOf(failed == null ? response : failed);
    }

    @Override
    public boolean locateLeaders() {
        return members.locateLeaders();
    }

    @Override
    public AppliedTotals applied(int member) {
        return members.applied(member);
    }

    @Override
    public void close() {
        client.shutdown();
        members.close();
    }
}

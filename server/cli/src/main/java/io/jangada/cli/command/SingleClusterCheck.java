package io.jangada.cli.command;

import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.api.jangadapb.StandbyStatusRequest;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.UnaryCaller;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Keeps a {@code standby} command from reaching either of two clusters by chance. Around a
 * promotion, clients often list the endpoints of both.
 */
record SingleClusterCheck(GlobalFlags settings, Function<List<String>, Client.Builder> clients) {
    /**
     * @param cluster names the endpoint's cluster; null if the call has failed
     */
    private record Reply(
            String endpoint, @Nullable String cluster, @Nullable CallException failure) {}

    /**
     * Returns the endpoints to use, at least one. It leaves out those that do not respond, because
     * they may belong to another cluster.
     *
     * @throws CommandException if the endpoints belong to several clusters
     */
    List<String> members() throws InterruptedException {
        if (settings.endpoints().size() == 1) {
            return settings.endpoints();
        }
        List<Reply> replies = askAll(settings.dialTimeout());
        if (replies.stream().allMatch(reply -> reply.cluster() == null)) {
            replies = askAll(settings.commandTimeout());
        }
        List<Reply> known = replies.stream().filter(reply -> reply.cluster() != null).toList();
        if (known.isEmpty()) {
            throw Objects.requireNonNull(replies.getFirst().failure());
        }
        Reply first = known.getFirst();
        for (Reply other : known) {
            if (!Objects.equals(other.cluster(), first.cluster())) {
                throw new CommandException(
                        ByteText.of(
                                "--endpoints must name one cluster, but %s is %s, and %s is %s; nothing was changed"
                                        .formatted(
                                                first.endpoint(),
                                                first.cluster(),
                                                other.endpoint(),
                                                other.cluster())));
            }
        }
        return known.stream().map(Reply::endpoint).toList();
    }

    private List<Reply> askAll(Duration timeout) throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Reply>> calls = new ArrayList<>();
            for (String endpoint : settings.endpoints()) {
                calls.add(threads.submit(() -> ask(endpoint, timeout)));
            }
            List<Reply> replies = new ArrayList<>();
            for (Future<Reply> call : calls) {
                replies.add(call.get());
            }
            return replies;
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(failed);
        }
    }

    /**
     * Each endpoint has a client of its own, because one cluster's token is not valid in another.
     */
    private Reply ask(String endpoint, Duration timeout) {
        try (Client client = clients.apply(List.of(endpoint)).timeout(timeout).build()) {
            long id =
                    new UnaryCaller(client)
                            .call(
                                    StandbyGrpc.getStatusMethod(),
                                    StandbyStatusRequest.getDefaultInstance())
                            .getHeader()
                            .getClusterId();
            return new Reply(endpoint, "in cluster " + Long.toHexString(id), null);
        } catch (CallException failure) {
            return new Reply(
                    endpoint, failure.code().equals("UNIMPLEMENTED") ? "etcd" : null, failure);
        }
    }
}

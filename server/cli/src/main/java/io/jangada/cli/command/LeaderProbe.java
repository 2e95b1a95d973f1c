package io.jangada.cli.command;

import io.jangada.cli.args.GlobalFlags;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.MemberStatus;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finds out, after a command has timed out, whether the cause is a cluster without a leader. */
public final class LeaderProbe {
    private static final List<String> SERVER_TIMEOUTS =
            List.of(
                    "etcdserver: no leader",
                    "etcdserver: request timed out",
                    "etcdserver: this member is behind");

    private LeaderProbe() {}

    /** Returns the cause and the next step if every member that answers has no leader, or null. */
    public static @Nullable String explain(CallException failure, GlobalFlags settings) {
        String message = String.valueOf(failure.getMessage());
        if (!failure.code().equals("DEADLINE_EXCEEDED")
                && SERVER_TIMEOUTS.stream().noneMatch(message::startsWith)) {
            return null;
        }
        List<String> endpoints = settings.endpoints();
        List<String> leaderless = new ArrayList<>();
        // The probe does not log in, because a login needs a leader. A member answers from
        // its own state, so the time allowed for connecting is enough.
        try (Client client =
                GlobalFlags.clientBuilder(endpoints, settings.tls())
                        .timeout(settings.dialTimeout())
                        .build()) {
            List<CompletableFuture<MemberStatus>> statuses =
                    endpoints.stream().map(client.async()::status).toList();
            for (int i = 0; i < endpoints.size(); i++) {
                MemberStatus status = statuses.get(i).exceptionally(ignored -> null).join();
                if (status != null && status.leader() != 0) {
                    return null;
                }
                if (status != null) {
                    leaderless.add(endpoints.get(i));
                }
            }
        } catch (IllegalArgumentException tlsFileChanged) {
            return null;
        }
        return leaderless.isEmpty()
                ? null
                : String.join(", ", leaderless)
                        + ": no leader: a majority of the members is down or unreachable from"
                        + " there; start the missing members or repair the network, then try again";
    }
}

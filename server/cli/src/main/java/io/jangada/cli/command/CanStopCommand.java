package io.jangada.cli.command;

import io.jangada.cli.output.EtcdctlErrors;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.StopAnswer;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs {@code member can-stop}. It asks all endpoints at once, because the member in question may
 * be the one that is cut off, and one proof is enough.
 */
public record CanStopCommand(Client client, List<String> endpoints, CommandConsole console) {
    /** Added to the command timeout: a refusal takes nearly this long by default. */
    public static final Duration CHECK_TIME = Duration.ofSeconds(5);

    /** Returns whether an endpoint has a proof that the member can be stopped. */
    public boolean run(long member) {
        List<CompletableFuture<StopAnswer>> requests =
                endpoints.stream().map(each -> client.async().canStop(each, member)).toList();
        StopAnswer proof = awaitProof(requests);
        if (proof != null) {
            console.out(ByteText.of(proof.explanation()) + "\n");
            return true;
        }
        for (int i = 0; i < requests.size(); i++) {
            String text = requests.get(i).handle(this::describe).join();
            console.err(ByteText.of(endpoints.get(i)) + ": " + text + "\n");
        }
        return false;
    }

    /** Returns the first answer that allows the stop, or null when all requests have ended. */
    private static @Nullable StopAnswer awaitProof(List<CompletableFuture<StopAnswer>> requests) {
        CompletableFuture<@Nullable StopAnswer> proof = new CompletableFuture<>();
        CompletableFuture<?>[] examined = new CompletableFuture<?>[requests.size()];
        for (int i = 0; i < examined.length; i++) {
            examined[i] =
                    requests.get(i)
                            .thenApply(answer -> answer.isAllowed() && proof.complete(answer));
        }
        var _ =
                CompletableFuture.allOf(examined)
                        .whenComplete((none, failure) -> proof.complete(null));
        return proof.join();
    }

    private String describe(@Nullable StopAnswer answer, @Nullable Throwable error) {
        if (answer != null) {
            return ByteText.of(answer.explanation());
        }
        return "no answer: "
                + (error instanceof CallException failure
                        ? EtcdctlErrors.warnAndFormat(failure, console)
                        : ByteText.of(String.valueOf(error)));
    }
}

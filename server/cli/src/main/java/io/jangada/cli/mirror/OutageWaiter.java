package io.jangada.cli.mirror;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.CallException;

import java.util.concurrent.TimeUnit;

/**
 * Lets a long-running command wait out a cluster outage: prints one warning per outage, and pauses
 * between retries.
 */
final class OutageWaiter {
    private static final long PAUSE_MILLIS = 500;
    private static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";

    private final CommandConsole console;
    private final String tlsFlagPrefix;
    private boolean warned;

    /**
     * Warnings name the cluster's TLS flags with {@code tlsFlagPrefix}, such as {@code --dest-}.
     */
    OutageWaiter(CommandConsole console, String tlsFlagPrefix) {
        this.console = console;
        this.tlsFlagPrefix = tlsFlagPrefix;
    }

    /** Pauses before the next retry, or rethrows the failure if it is not transient. */
    void pauseOrThrow(CallException failure) throws InterruptedException {
        if (!isTransient(failure)) {
            throw failure;
        }
        if (!warned) {
            String message =
                    String.valueOf(failure.getMessage())
                            .replaceAll("--(?=(cacert|cert|key)\\b)", tlsFlagPrefix);
            console.err("warning: " + ByteText.of(message) + "; trying again until it works\n");
            warned = true;
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }

    /** Records a successful request, so that the next outage prints a new warning. */
    void recordSuccess() {
        warned = false;
    }

    private static boolean isTransient(CallException failure) {
        return failure instanceof CallException.OutcomeUnknown
                || failure.code().equals("UNAVAILABLE")
                || failure.code().equals("DEADLINE_EXCEEDED")
                || String.valueOf(failure.getMessage()).contains(TOO_MANY_REQUESTS);
    }
}

package io.jangada.cli.command;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Warns and waits two seconds before {@code del} deletes a range, so that the user can interrupt
 * it, as etcdctl does.
 */
final class RangeDeleteDelay {

    private static final int SECONDS = 2;

    private RangeDeleteDelay() {}

    static void warnAndWait(String from, String to, CommandConsole console) {
        console.err(
                "Warning: Keys between "
                        + ByteText.quote(from)
                        + " and "
                        + ByteText.quote(to)
                        + " will be deleted. Please interrupt the command within next 2 seconds to"
                        + " cancel. You can provide `--range` flag to avoid the delay.\n");
        try {
            var _ = new CountDownLatch(1).await(SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CommandException("interrupted, nothing was deleted");
        }
    }
}

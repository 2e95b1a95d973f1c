package io.jangada.cli.command;

import io.jangada.cli.text.CommandConsole;
import io.jangada.client.CallException;

import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Tells the operator how to go on if a command ends halfway, by a signal or by a failure. */
final class UnfinishedWarning implements AutoCloseable {
    private static final Set<String> REFUSALS =
            Set.of(
                    "FAILED_PRECONDITION",
                    "UNIMPLEMENTED",
                    "INVALID_ARGUMENT",
                    "PERMISSION_DENIED",
                    "UNAUTHENTICATED");

    private final AtomicBoolean isDue = new AtomicBoolean(true);
    private final CommandConsole console;
    private final String advice;
    private final ShutdownHook hook;

    UnfinishedWarning(CommandConsole console, String advice) {
        this.console = console;
        this.advice = advice;
        this.hook = ShutdownHook.register(this::print);
    }

    void dismiss() {
        isDue.set(false);
    }

    /** Makes a call, whose refusal says itself what has happened. */
    <R> R dismissIfRefused(Supplier<R> call) {
        try {
            return call.get();
        } catch (CallException failure) {
            if (REFUSALS.contains(failure.code())) {
                dismiss();
            }
            throw failure;
        }
    }

    private void print() {
        if (isDue.getAndSet(false)) {
            console.err("warning: " + advice + "\n");
        }
    }

    /** Prints the advice, unless it was dismissed. */
    @Override
    public void close() {
        hook.close();
        print();
    }
}

package io.jangada.cli.command;

/**
 * A JVM shutdown hook that stays registered until it is closed. The process exits only after the
 * hook has finished.
 */
record ShutdownHook(Thread hook) implements AutoCloseable {

    static ShutdownHook register(Runnable work) {
        Thread hook = Thread.ofPlatform().unstarted(work);
        Runtime.getRuntime().addShutdownHook(hook);
        return new ShutdownHook(hook);
    }

    /**
     * Delays shutdown until the calling thread has finished its command, so that the process exits
     * with the command's status.
     */
    static ShutdownHook awaitingCommand() {
        Thread command = Thread.currentThread();
        return register(() -> await(command));
    }

    /** Like {@link #awaitingCommand}, but interrupts the calling thread first. */
    static ShutdownHook interruptingCommand() {
        Thread command = Thread.currentThread();
        return register(() -> {
            command.interrupt();
            await(command);
        });
    }

    private static void await(Thread command) {
        try {
            command.join();
        } catch (InterruptedException impossible) {
            throw new IllegalStateException(impossible); // The JVM never interrupts a hook.
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // Shutdown has begun, so the hook is already running.
        }
    }
}

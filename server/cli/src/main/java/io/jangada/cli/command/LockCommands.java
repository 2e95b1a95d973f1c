package io.jangada.cli.command;

import com.google.protobuf.ByteString;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Lead;
import io.jangada.client.Lock;
import io.jangada.client.Observer;
import io.jangada.client.Operation;
import io.jangada.client.Range;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Runs {@code lock} and {@code elect}, which hold a lock or leadership until they are interrupted
 * or their child program exits.
 */
public record LockCommands(CommandFlags flags, ResultPrinter printer) {

    /** Validates the arguments before it sends any request. Returns the exit status. */
    public int run(String command, Client client) throws InterruptedException {
        return command.equals("lock") ? lock(client) : elect(client);
    }

    private int lock(Client client) throws InterruptedException {
        List<String> arguments = flags.arguments();
        if (arguments.isEmpty()) {
            throw new CommandException(
                    "lock takes a lock name argument and an optional command to execute");
        }
        List<String> program = arguments.subList(1, arguments.size());
        String name = ByteText.decode(arguments.getFirst());
        Lock lock = client.lock(name, ttlSeconds(10));
        if (!program.isEmpty()) {
            return runProgram(program, lock);
        }
        try (lock;
                ShutdownHook _ = ShutdownHook.register(lock::close)) {
            printKey(client, lock.key());
            throw awaitLoss(lock.lost(), "session expired");
        }
    }

    /**
     * Runs the program under the lock. The program may outlive a signal to this process, so
     * shutdown waits for it before the lock is released.
     */
    private static int runProgram(List<String> program, Lock lock) throws InterruptedException {
        try (ShutdownHook _ = ShutdownHook.awaitingCommand();
                lock) {
            return ChildProcess.run(
                    program,
                    Map.of(
                            "ETCD_LOCK_KEY", lock.key().toStringUtf8(),
                            "ETCD_LOCK_REV", Long.toString(lock.revision())));
        }
    }

    private int elect(Client client) throws InterruptedException {
        List<String> arguments = flags.arguments();
        boolean listen = flags.isEnabled("--listen");
        if (arguments.isEmpty() || arguments.size() > 2) {
            throw new CommandException(
                    "elect takes one election name argument and an optional proposal argument");
        }
        if (listen && arguments.size() == 2) {
            throw new CommandException("proposal given but -l is set");
        }
        if (!listen && arguments.size() == 1) {
            throw new CommandException("no proposal argument but -l not set");
        }
        String name = ByteText.decode(arguments.getFirst());
        if (listen) {
            return listen(client, name);
        }
        String proposal = ByteText.decode(arguments.getLast());
        try (Lead lead = client.campaign(name, proposal, ttlSeconds(60));
                ShutdownHook _ = ShutdownHook.register(lead::close)) {
            printKey(client, lead.key());
            throw awaitLoss(lead.lost(), "elect: session expired");
        }
    }

    /** Prints the leader whenever it changes. */
    private int listen(Client client, String name) throws InterruptedException {
        try (Observer observer = client.observe(name)) {
            while (true) {
                printKey(client, observer.next().key());
            }
        }
    }

    private void printKey(Client client, ByteString key) {
        printer.result(client.get(Operation.Get.of(Range.key(key))));
    }

    private static CommandException awaitLoss(CompletableFuture<CallException> lost, String message)
            throws InterruptedException {
        try {
            lost.get();
        } catch (ExecutionException | CancellationException closed) {
            throw new InterruptedException("the lease was released during shutdown");
        }
        return new CommandException(message);
    }

    private long ttlSeconds(long fallback) {
        return flags.text("--ttl", "").isEmpty() ? fallback : flags.number("--ttl");
    }
}

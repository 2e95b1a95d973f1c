package io.jangada.client;

import io.jangada.api.internal.ToolMemoryGuard;
import io.jangada.client.cli.CommandRunner;
import io.jangada.client.cli.LibrarySettings;
import io.jangada.client.cli.text.CommandConsole;
import io.jangada.client.cli.text.RawArguments;

import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;

/** The entry point of the command-line client. An interrupted command exits with status 130. */
final class Main {

    private Main() {}

    public static void main(String[] arguments) {
        ToolMemoryGuard.install();
        LibrarySettings.apply();
        CommandConsole console =
                new CommandConsole(
                        new BufferedInputStream(System.in),
                        new FileOutputStream(FileDescriptor.out),
                        new FileOutputStream(FileDescriptor.err));
        int status =
                CommandRunner.run(
                        RawArguments.of(arguments),
                        System.getenv(),
                        console,
                        ClientUnaryCaller::new);
        Runtime.getRuntime().halt(status);
    }
}

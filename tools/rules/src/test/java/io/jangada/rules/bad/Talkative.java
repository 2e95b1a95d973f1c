package io.jangada.rules.bad;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.nio.channels.SocketChannel;
import java.util.logging.Logger;

/** Breaks the I/O rules: opens sockets and prints to the standard streams. */
public final class Talkative {
    public @Nullable URI address() {
        return null;
    }

    public @Nullable SocketChannel socket() {
        return null;
    }

    public @Nullable Logger otherLog() {
        return null;
    }

    public void print() {
        System.out.println("hello");
    }

    public void printError() {
        System.err.println("hello");
    }

    public void printTrace(Exception failure) {
        failure.printStackTrace();
    }
}

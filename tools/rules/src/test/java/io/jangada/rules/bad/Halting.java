package io.jangada.rules.bad;

/** Exits the JVM, which library code must not do. */
public final class Halting {
    public void exit() {
        System.exit(1);
    }

    public void halt() {
        Runtime.getRuntime().halt(1);
    }
}

package io.jangada.client.internal;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Function;

/**
 * Lets the command line reach a client's package-private calls. The client is an {@link
 * AutoCloseable} here, because naming its class would make a package cycle.
 */
public final class ClientAccess {
    private static volatile @Nullable Function<AutoCloseable, UnaryCaller> factory;

    private ClientAccess() {}

    /** The client's class calls this when it is initialized, and so before any client exists. */
    public static void register(Function<AutoCloseable, UnaryCaller> callerFactory) {
        factory = callerFactory;
    }

    /** Returns a caller that uses {@code client}, which must be a {@code Client}. */
    public static UnaryCaller callerOf(AutoCloseable client) {
        return Objects.requireNonNull(factory).apply(client);
    }
}

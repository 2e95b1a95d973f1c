package io.jangada.server.process;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;

/**
 * Handles SIGTERM, SIGINT and SIGHUP: the first signal starts a graceful shutdown, and a second one
 * ends the process at once. A shutdown hook could do neither, because the exit status would not be
 * 0 and it would not see the second signal. The JDK's only signal API is unsupported, so it is
 * called by reflection.
 */
public final class ShutdownSignals {
    private static final List<String> NAMES = List.of("TERM", "INT", "HUP");
    private static final int SIGNAL_EXIT_BASE = 128;

    private final Runnable stop;
    private boolean stopping;

    private ShutdownSignals(Runnable stop) {
        this.stop = stop;
    }

    /** Calls {@code stop} at the first signal, on a thread of its own. */
    public static void install(Runnable stop) {
        ShutdownSignals signals = new ShutdownSignals(stop);
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxy =
                    Proxy.newProxyInstance(
                            ShutdownSignals.class.getClassLoader(),
                            new Class<?>[] {handler},
                            (self, method, arguments) -> {
                                if (method.getName().equals("handle") && arguments != null) {
                                    signals.handle(arguments[0].hashCode());
                                }
                                return method.getName().equals("hashCode") ? 1 : null;
                            });
            for (String name : NAMES) {
                signal.getMethod("handle", signal, handler)
                        .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
            }
        } catch (ReflectiveOperationException | IllegalArgumentException absent) {
            Throwable cause =
                    absent instanceof InvocationTargetException ? absent.getCause() : absent;
            System.getLogger(ShutdownSignals.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "cannot install signal handlers, so a signal will not stop the member"
                                    + " gracefully: "
                                    + cause);
        }
    }

    private synchronized void handle(int number) {
        if (stopping) {
            Runtime.getRuntime().halt(SIGNAL_EXIT_BASE + number);
        }
        stopping = true;
        stop.run();
    }
}

package io.jangada.frontend.memory;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Keeps an exec from losing a stop signal, which a JVM only queues for its own threads. Behind the
 * fence, the handlers of earlier signals have returned, and a new signal ends the process.
 */
@SuppressWarnings("restricted")
final class StopSignalFence {
    /** SIGHUP, SIGINT and SIGTERM. */
    private static final List<Integer> SIGNALS = List.of(1, 2, 15);

    private static final long SIG_DFL = 0;
    private static final long SIG_IGN = 1;

    /** Under -Xrs the JVM dispatches no signals. */
    private static final Duration DISPATCH_TIMEOUT = Duration.ofSeconds(5);

    private final MethodHandle setHandler;
    private final Map<Integer, Long> handlers = new HashMap<>();

    StopSignalFence(Linker linker) {
        // sun.misc.Signal would also forget the Java handler, and so drop a queued signal.
        setHandler =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("signal"),
                        FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG));
    }

    /** Does not return if a handler ends the process. */
    void enter() throws Throwable {
        for (int signal : SIGNALS) {
            long handler = (long) setHandler.invokeExact(signal, SIG_DFL);
            if (handler == SIG_IGN) {
                long _ = (long) setHandler.invokeExact(signal, SIG_IGN);
            }
            handlers.put(signal, handler);
        }
        awaitDispatch();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().matches("SIG\\w+ handler")) {
                thread.join();
            }
        }
    }

    /**
     * The JVM starts a thread for each queued signal, the lowest first, so SIGWINCH is the last.
     */
    private static void awaitDispatch() throws ReflectiveOperationException, InterruptedException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        CountDownLatch dispatched = new CountDownLatch(1);
        Object countDown =
                Proxy.newProxyInstance(
                        StopSignalFence.class.getClassLoader(),
                        new Class<?>[] {handler},
                        (_, _, _) -> {
                            dispatched.countDown();
                            return null;
                        });
        Object last = signal.getConstructor(String.class).newInstance("WINCH");
        signal.getMethod("handle", signal, handler).invoke(null, last, countDown);
        signal.getMethod("raise", signal).invoke(null, last);
        boolean _ = dispatched.await(DISPATCH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Gives the signals back to the JVM. */
    void leave() throws Throwable {
        for (Map.Entry<Integer, Long> saved : handlers.entrySet()) {
            long _ = (long) setHandler.invoke(saved.getKey(), saved.getValue());
        }
    }
}

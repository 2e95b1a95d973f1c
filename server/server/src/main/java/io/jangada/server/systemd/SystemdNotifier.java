package io.jangada.server.systemd;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Tells systemd when a member is ready and when it stops, for units with {@code Type=notify}.
 *
 * <p>A member is ready only once it serves linearizable reads. That takes as long as it takes to
 * load the store and to start a majority, and a restart would not shorten either, so the notifier
 * extends the unit's start timeout until then. A failed notification never stops the member.
 * Thread-safe.
 */
public final class SystemdNotifier {
    private static final System.Logger LOG = System.getLogger(SystemdNotifier.class.getName());
    private static final Duration EXTENSION_INTERVAL = Duration.ofSeconds(5);

    /** Much longer than the interval, because the JVM may pause while it loads a large store. */
    private static final String EXTENSION = "EXTEND_TIMEOUT_USEC=90000000";

    /** Where the notifications go. */
    interface Sender {
        void send(String message) throws IOException;
    }

    private enum State {
        STARTING,
        READY,
        STOPPING
    }

    private final Sender sender;
    private State state = State.STARTING;
    private boolean warned;

    private SystemdNotifier(Sender sender) {
        this.sender = sender;
    }

    /**
     * Reports that the member is starting.
     *
     * @param socket the value of {@code NOTIFY_SOCKET}; if null or empty, the notifier does nothing
     */
    public static SystemdNotifier start(@Nullable String socket) {
        if (socket == null || socket.isEmpty()) {
            return new SystemdNotifier(_ -> {});
        }
        return start(message -> NotifySocket.send(socket, message), EXTENSION_INTERVAL);
    }

    static SystemdNotifier start(Sender sender, Duration extensionInterval) {
        SystemdNotifier notifier = new SystemdNotifier(sender);
        notifier.waiting("starting");
        Thread.ofPlatform()
                .daemon()
                .name("jangada-systemd")
                .start(() -> {
                    while (notifier.extendTimeout()) {
                        LockSupport.parkNanos(extensionInterval.toNanos());
                    }
                });
        return notifier;
    }

    /** Shows in {@code systemctl status} what the member is waiting for. */
    public synchronized void waiting(String reason) {
        if (state == State.STARTING) {
            send("STATUS=" + reason.replace('\n', ' '));
        }
    }

    /** Completes the start of the unit, unless the member is already stopping. */
    public synchronized void ready() {
        if (state == State.STARTING) {
            state = State.READY;
            send("READY=1\nSTATUS=started");
        }
    }

    /** Reports that a graceful shutdown has begun. */
    public synchronized void stopping() {
        state = State.STOPPING;
        send("STOPPING=1\nSTATUS=stopping");
    }

    /** Returns false once the start is over. An extension would then delay the stop timeout. */
    synchronized boolean extendTimeout() {
        if (state == State.STARTING) {
            send(EXTENSION);
        }
        return state == State.STARTING;
    }

    private void send(String message) {
        try {
            sender.send(message);
        } catch (IOException failed) {
            if (!warned) {
                warned = true;
                LOG.log(
                        Level.WARNING,
                        "cannot notify systemd through NOTIFY_SOCKET, so a unit with Type=notify"
                                + " may time out: "
                                + failed.getMessage());
            }
        }
    }
}

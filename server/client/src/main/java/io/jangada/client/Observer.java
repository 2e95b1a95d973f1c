package io.jangada.client;

import java.util.Optional;

/**
 * Follows the leader of an election and the value that it publishes, across server failures. Obtain
 * it from {@link Client#observe}. One thread may call {@link #next}; any thread may close it.
 *
 * <pre>{@code
 * try (Observer observer = client.observe("reports")) {
 *     while (true) {
 *         KeyValue leader = observer.next();
 *         System.out.println(leader.value().toStringUtf8() + " writes the reports");
 *     }
 * }
 * }</pre>
 */
public final class Observer implements AutoCloseable {
    private final Client client;
    private final String name;

    /**
     * Only the thread in {@link #next} replaces it, under the monitor, so that a concurrent close
     * leaves no watcher open.
     */
    private Watcher watcher;

    private boolean closed;
    private Optional<KeyValue> lastLeader = Optional.empty();
    private boolean upToDate;

    Observer(Client client, String name) throws InterruptedException {
        this.client = client;
        this.name = name;
        this.watcher = watch(client, name);
    }

    private static Watcher watch(Client client, String name) throws InterruptedException {
        return client.watch(Watch.of(Range.prefix(name + "/")));
    }

    /**
     * Waits until there is a new leader, or the leader publishes a new value. The first call
     * returns the current leader, if there is one. A leader that lasted only briefly may be
     * skipped.
     *
     * @throws CallException if this observer is closed, or a request fails
     */
    public KeyValue next() throws InterruptedException {
        while (true) {
            if (upToDate) {
                awaitChange();
            }
            upToDate = false; // If the lookup fails, the next call repeats it instead of waiting.
            Optional<KeyValue> before = lastLeader;
            lastLeader = client.leader(name);
            upToDate = true;
            if (lastLeader.isPresent() && !lastLeader.equals(before)) {
                return lastLeader.get();
            }
        }
    }

    /**
     * Waits for a change of the election's keys. Compacted events do not matter, because the caller
     * then looks up the current leader.
     */
    private void awaitChange() throws InterruptedException {
        try {
            watcher.next();
        } catch (CallException.Compacted ignored) {
            replaceWatcher(watch(client, name));
        }
    }

    private synchronized void replaceWatcher(Watcher replacement) {
        watcher = replacement;
        if (closed) {
            replacement.close();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        watcher.close();
    }
}

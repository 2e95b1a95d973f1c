package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.testing.Await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Creates one config map after another, at each API server in turn, as through a load balancer. One
 * watch follows them, and never lists again.
 */
final class KubernetesLoad implements AutoCloseable {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final List<JsonObject> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> writer;
    private CompletableFuture<Void> watch;
    private volatile List<ApiServer> servers;
    private volatile int written;
    private volatile boolean isClosed;

    KubernetesLoad(ApiServer server) {
        servers = List.of(server);
        watch = watchAt(server, json(server.get(CONFIG_MAPS)));
        writer = CompletableFuture.runAsync(this::write, Thread.ofPlatform()::start);
    }

    /** Sends the writes to these servers, and returns when no other has one in flight. */
    void use(ApiServer... inService) {
        servers = List.of(inService);
        awaitProgress();
    }

    /** Stops the server that has the watch, which resumes at the other after its last event. */
    void failOver(ApiServer from, ApiServer to) {
        use(to);
        from.stop();
        Await.until("the watch ends with its API server", watch::isDone);
        watch = watchAt(to, events.getLast().getAsJsonObject("object"));
    }

    /** Waits until ten more writes have succeeded, and have reached the watch. */
    void awaitProgress() {
        awaitEvents(written + 10);
    }

    /** Ends the writes, and asserts that the watch has seen each one once, and in order. */
    void assertWatchSawEveryWrite() {
        close();
        awaitEvents(written);
        assertThat(events)
                .map(event ->
                        event.get("type").getAsString()
                                + " "
                                + metadata(event.getAsJsonObject("object"), "name"))
                .isEqualTo(IntStream.range(0, written).mapToObj(i -> "ADDED map-" + i).toList());
    }

    private void awaitEvents(int count) {
        Await.until(
                count + " events",
                () ->
                        events.size() >= count
                                || watch.isDone()
                                || writer.isCompletedExceptionally());
        assertThat(writer).isNotCompletedExceptionally();
        assertThat(watch)
                .as(() -> "the watch, after " + events.reversed().stream().findFirst())
                .isNotDone();
    }

    private void write() {
        for (int i = 0; !isClosed; i++) {
            List<ApiServer> inService = servers;
            inService
                    .get(i % inService.size())
                    .create(CONFIG_MAPS, "metadata: {name: map-%d}".formatted(i));
            written = i + 1;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private CompletableFuture<Void> watchAt(ApiServer server, JsonObject lastSeen) {
        return server.watch(
                CONFIG_MAPS, metadata(lastSeen, "resourceVersion"), line -> events.add(json(line)));
    }

    private static String metadata(JsonObject object, String field) {
        return object.getAsJsonObject("metadata").get(field).getAsString();
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    /** Ends the writes, and throws if one has failed. */
    @Override
    public void close() {
        isClosed = true;
        writer.join();
    }
}

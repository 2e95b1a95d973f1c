package io.jangada.e2e.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls that are in flight together. Closing this disconnects their clients. */
final class RouteCalls implements AutoCloseable {
    /** A stream may have nothing to say, such as the observer of an election without a leader. */
    private static final Duration STREAM_PATIENCE = Duration.ofSeconds(1);

    private final List<RouteCall> calls;
    private final List<Runnable> disconnects = new ArrayList<>();

    /** Starts the calls. Over HTTP/2, those of one route share a connection. */
    RouteCalls(InetSocketAddress member, List<RouteCall> calls) {
        this.calls = calls;
        calls.stream()
                .collect(Collectors.groupingBy(RouteCall::route))
                .forEach((route, ofRoute) -> {
                    if (route.transport().isHttp2()) {
                        disconnects.add(new Http2RouteConnection(member, ofRoute)::close);
                    } else {
                        ofRoute.forEach(call ->
                                disconnects.add(new Http1RouteConnection(member, call)::close));
                    }
                });
    }

    /** Waits until the member has served, refused or ended each call that it owes a response. */
    void awaitOutcomes() {
        boolean _ = Await.within(Await.TIMEOUT, () -> open().noneMatch(RouteCalls::isOwedResponse));
        assertThat(open().filter(RouteCalls::isOwedResponse)).as("calls that hang").isEmpty();
        boolean _ = Await.within(STREAM_PATIENCE, () -> open().findAny().isEmpty());
    }

    private static boolean isOwedResponse(RouteCall call) {
        return !call.route().streamsResponses()
                || call.behavior() == RouteCall.Behavior.WITHHOLDS_LAST_BYTE;
    }

    private Stream<RouteCall> open() {
        return calls.stream().filter(call -> !call.outcome().isDone());
    }

    @Override
    public void close() {
        disconnects.forEach(Runnable::run);
    }
}

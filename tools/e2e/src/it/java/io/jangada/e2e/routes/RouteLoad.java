package io.jangada.e2e.routes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;

import java.util.Collections;
import java.util.List;

/** The ways in which a client can make a route take memory. */
enum RouteLoad {
    MANY_AT_ONCE(RouteCall.Behavior.COMPLETES, 4),
    READER_THAT_NEVER_READS(RouteCall.Behavior.NEVER_READS, 128),
    STALLED_SENDER(RouteCall.Behavior.WITHHOLDS_LAST_BYTE, 256),
    MOST_ELEMENTS(RouteCall.Behavior.COMPLETES, 16),
    LARGEST_REQUEST(RouteCall.Behavior.COMPLETES, 16);

    /** This many copies of a stored value are as large as the smallest heap. */
    private static final int CALLS = 64;

    private static final int UNREAD_CONNECTIONS = 4;
    private static final int UNREAD_REQUESTS_PER_STREAM = 200;

    final RouteCall.Behavior behavior;

    /** How many routes get this load at the same time. */
    final int routesAtOnce;

    RouteLoad(RouteCall.Behavior behavior, int routesAtOnce) {
        this.behavior = behavior;
        this.routesAtOnce = routesAtOnce;
    }

    List<RouteCall> calls(Route route, RequestGenerator generator) {
        Descriptor type = route.requestType();
        List<ByteString> requests =
                switch (this) {
                    case MANY_AT_ONCE ->
                            Collections.nCopies(
                                    CALLS,
                                    generator.ordinary(
                                            type, RequestGenerator.Reads.ONE_STORED_KEY));
                    case READER_THAT_NEVER_READS ->
                            Collections.nCopies(
                                    route.transport().isHttp2() ? CALLS : UNREAD_CONNECTIONS,
                                    generator.ordinary(
                                            type, RequestGenerator.Reads.ALL_STORED_KEYS));
                    case STALLED_SENDER -> List.of(generator.largest(type).getLast());
                    case MOST_ELEMENTS -> generator.mostElements(type);
                    case LARGEST_REQUEST -> generator.largest(type);
                };
        int perCall =
                this == READER_THAT_NEVER_READS && route.streamsRequests()
                        ? UNREAD_REQUESTS_PER_STREAM
                        : 1;
        return requests.stream()
                .map(request ->
                        new RouteCall(
                                route,
                                RequestEncoding.repeat(route.frame(request), perCall),
                                behavior))
                .toList();
    }
}

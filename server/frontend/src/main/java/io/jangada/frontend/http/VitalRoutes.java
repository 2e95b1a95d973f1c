package io.jangada.frontend.http;

import java.util.regex.Pattern;

/**
 * The routes that may use the memory's reserve. A refused renewal costs a client its locks, and a
 * refused probe gets the member restarted.
 */
final class VitalRoutes {
    private static final Pattern TARGETS =
            Pattern.compile(
                    "(/etcdserverpb[.]Lease/LeaseKeepAlive|/v3(beta)?/lease/keepalive"
                            + "|/grpc[.]health[.]v1[.]Health/(Check|List)"
                            + "|/health|/livez|/readyz)([/?].*)?");

    private VitalRoutes() {}

    static boolean contains(String target) {
        return TARGETS.matcher(target).matches();
    }
}

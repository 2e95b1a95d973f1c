package io.jangada.server.config;

import io.jangada.transport.Address;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The settings of the HTTP endpoints other than gRPC.
 *
 * @param urls separate listen URLs for HTTP; empty if it shares the URLs of gRPC
 * @param gatewayEnabled whether the JSON gateway is served
 * @param consoleEnabled whether the web console is served
 * @param consoleCertificateLogin whether the console accepts a client certificate as a login
 * @param allowedOrigins the origins of {@code --cors}; {@code *} allows all
 * @param allowedHosts the host names of {@code --host-whitelist}; {@code *} allows all
 * @param patroniDiscovery whether Patroni gets the members' client URLs without a login
 */
public record HttpConfig(
        List<MemberUrl> urls,
        boolean gatewayEnabled,
        boolean consoleEnabled,
        boolean consoleCertificateLogin,
        Set<String> allowedOrigins,
        Set<String> allowedHosts,
        boolean patroniDiscovery) {
    static HttpConfig of(Flags flags) throws StartupException {
        Set<String> origins = new TreeSet<>();
        for (String origin : flags.list(ServerFlags.CORS)) {
            checkOrigin(origin);
            origins.add(origin);
        }
        return new HttpConfig(
                flags.get(ServerFlags.LISTEN_CLIENT_HTTP_URLS),
                flags.get(ServerFlags.ENABLE_GRPC_GATEWAY),
                flags.get(ServerFlags.ENABLE_CONSOLE),
                flags.get(ServerFlags.CONSOLE_CERT_LOGIN),
                origins,
                new TreeSet<>(flags.list(ServerFlags.HOST_WHITELIST)),
                !flags.isSet(ServerFlags.STATUS_REQUIRES_LOGIN));
    }

    /** Browsers send an origin without a trailing slash, so one with a slash would never match. */
    private static void checkOrigin(String origin) throws StartupException {
        if (!origin.equals("*") && !isOrigin(origin)) {
            throw new StartupException(
                    "--cors: \"" + origin + "\" is not of the form http://host:port");
        }
    }

    /** Whether {@code text} is an http or https URL of a host, with or without a port. */
    private static boolean isOrigin(String text) {
        return text.regionMatches(true, 0, "http", 0, 4)
                && (Address.ofListener(text) != null
                        || Address.ofListener(text.replaceFirst(":?$", ":0")) != null);
    }
}

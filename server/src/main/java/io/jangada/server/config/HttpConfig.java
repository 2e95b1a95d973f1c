package io.jangada.server.config;

import io.jangada.transport.Address;

import java.util.List;
import java.util.Locale;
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
 */
public record HttpConfig(
        List<MemberUrl> urls,
        boolean gatewayEnabled,
        boolean consoleEnabled,
        boolean consoleCertificateLogin,
        Set<String> allowedOrigins,
        Set<String> allowedHosts) {
    static HttpConfig of(Flags flags) throws StartupException {
        Set<String> origins = new TreeSet<>();
        for (String origin : flags.list(ServerFlags.CORS)) {
            checkOrigin(origin);
            // Browsers send the scheme in lower case.
            int colon = Math.max(0, origin.indexOf(':'));
            origins.add(
                    origin.substring(0, colon).toLowerCase(Locale.ROOT) + origin.substring(colon));
        }
        return new HttpConfig(
                flags.get(ServerFlags.LISTEN_CLIENT_HTTP_URLS),
                flags.get(ServerFlags.ENABLE_GRPC_GATEWAY),
                flags.get(ServerFlags.ENABLE_CONSOLE),
                flags.get(ServerFlags.CONSOLE_CERT_LOGIN),
                origins,
                new TreeSet<>(List.of(flags.get(ServerFlags.HOST_WHITELIST).split(","))));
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

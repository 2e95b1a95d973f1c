package io.jangada.client.internal;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed server address, in the forms that etcdctl accepts: {@code host:port}, {@code
 * http://host:port} or {@code https://host:port}, with IPv6 addresses in brackets; or a Unix domain
 * socket, {@code unix://path} or {@code unixs://path}, where the two slashes are optional.
 *
 * <p>Internal to Jangada: public only for the command line.
 *
 * @param text the original spelling, for messages
 * @param host for a Unix domain socket, the name that the server's certificate must have: as in
 *     etcd, the file name without a trailing {@code :port}
 * @param port 0 for a Unix domain socket
 * @param socketPath null unless this is a Unix domain socket
 */
public record Endpoint(
        String text, Scheme scheme, String host, int port, @Nullable String socketPath) {
    /** Whether the address demands TLS, demands plaintext, or leaves it to the TLS options. */
    public enum Scheme {
        NONE(""),
        HTTP("http://"),
        HTTPS("https://");

        private final String prefix;

        Scheme(String prefix) {
            this.prefix = prefix;
        }
    }

    private static final int PORT_DEFAULT = 2379;

    /** Does not match {@code unix:2379}, which is a host and a port. */
    private static final Pattern UNIX = Pattern.compile("unix(s)?:(?![0-9]+/?$)(?://)?(.*)");

    public static Endpoint parse(String text) {
        String rest = text.strip();
        Matcher unix = UNIX.matcher(rest);
        if (unix.matches()) {
            // As in etcdctl, unix:// uses TLS if a TLS option is given.
            return unix(text, unix.group(1) == null ? Scheme.NONE : Scheme.HTTPS, unix.group(2));
        }
        Scheme scheme = Scheme.NONE;
        for (Scheme each : Scheme.values()) {
            scheme =
                    rest.regionMatches(true, 0, each.prefix, 0, each.prefix.length())
                            ? each
                            : scheme;
        }
        rest = rest.substring(scheme.prefix.length());
        if (scheme != Scheme.NONE) {
            // etcdctl takes only the host and the port of a URL.
            rest =
                    rest.replaceFirst("[/?#].*", "")
                            .replaceFirst(".*@", "")
                            .replaceFirst("%25(?!\\])", "%");
        } else if (rest.endsWith("/")) {
            rest = rest.substring(0, rest.length() - 1);
        }
        int colon =
                rest.startsWith("[") ? rest.indexOf(':', rest.indexOf(']') + 1) : rest.indexOf(':');
        String host = colon < 0 ? rest : colon == 0 ? "localhost" : rest.substring(0, colon);
        int port = colon < 0 ? PORT_DEFAULT : port(text, rest.substring(colon + 1));
        if (!host.matches("[\\w.~-]+|\\[[\\p{XDigit}.]*:[\\p{XDigit}:.]+(%[\\w.~-]+)?\\]")) {
            throw new IllegalArgumentException(
                    "endpoint \"" + text + "\": no host, expecting host:port");
        }
        return new Endpoint(text, scheme, host, port, null);
    }

    private static Endpoint unix(String text, Scheme scheme, String encoded) {
        String path;
        try {
            path = URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "endpoint \"" + text + "\": write % as %25", malformed);
        }
        String file = path.substring(path.lastIndexOf('/') + 1);
        if (file.isEmpty()) {
            throw new IllegalArgumentException(
                    "endpoint \"" + text + "\": no socket file, expecting unix://path");
        }
        String name = file.replaceFirst(":[^:]*$", "").replaceAll("[^\\w.~-]", "-");
        return new Endpoint(text, scheme, name.isEmpty() ? "localhost" : name, 0, path);
    }

    /**
     * Returns the HTTP/2 authority, from which gRPC also takes the host for TLS. If {@link URI}
     * finds no host in it, gRPC takes the whole authority as the host, so the port is left out.
     */
    public String authority() {
        String withoutZone = host.replaceFirst("%.*\\]", "]");
        String withPort = withoutZone + ":" + port;
        try {
            return socketPath == null && new URI("//" + withPort).getHost() != null
                    ? withPort
                    : withoutZone;
        } catch (URISyntaxException malformed) {
            throw new IllegalArgumentException("endpoint \"" + text + "\": no host", malformed);
        }
    }

    private static int port(String text, String digits) {
        int port;
        try {
            port = Integer.parseInt(digits);
        } catch (NumberFormatException notANumber) {
            port = -1;
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException(
                    "endpoint \""
                            + text
                            + "\": \""
                            + digits
                            + "\" is not a port, expecting 1 to 65535");
        }
        return port;
    }
}

package io.jangada.transport;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The network address of a member: a host and a port, or a Unix domain socket.
 *
 * @param socket the host and port; for a Unix domain socket a placeholder, see {@link #socketPath}
 * @param tls whether connections to this address use TLS
 */
public record Address(InetSocketAddress socket, boolean tls) {
    /**
     * Marks the placeholder of a Unix domain socket; no host name or IP address has this prefix.
     */
    private static final String UNIX = "unix:";

    private static final int PORT_MAX = 65_535;

    /** {@link URI} is too strict: it has no host for {@code etcd_1} or {@code etcd.1a}. */
    private static final Pattern TCP_URL =
            Pattern.compile(
                    "(?i:http(?<tls>s)?)://(?:[^/?#@\\s]*@)?"
                            + "(?:(?<name>[\\w.~-]+)"
                            + "|\\[(?<ipv6>[\\p{XDigit}:.]+)(?:%(?:25)?(?<zone>[\\w.~-]+))?\\])"
                            + ":0*(?<port>[0-9]{1,5})");

    /** Spaces and commas must be percent-encoded, because lists of URLs are split at them. */
    private static final Pattern UNIX_URL =
            Pattern.compile("(?i:unix(?<tls>s)?):(?://|(?=/[^/]))(?<path>[^?#, ]+)");

    /** Returns an address without TLS. */
    public static Address plain(InetSocketAddress socket) {
        return new Address(socket, false);
    }

    /** Returns the address of the Unix domain socket at {@code path}, which may be relative. */
    public static Address unix(String path, boolean tls) {
        return new Address(InetSocketAddress.createUnresolved(UNIX + path, 0), tls);
    }

    /**
     * Parses the URL of a peer, without looking up its host: {@code http://host:port}, {@code
     * unix://path}, or the same with {@code https} and {@code unixs}. As in etcd, {@code
     * unix://name:2380} is the file {@code name:2380} in the working directory.
     *
     * @return null if the URL has another form
     */
    public static @Nullable Address of(String url) {
        Address address = ofListener(url);
        return address == null || (address.socketPath() == null && address.socket.getPort() == 0)
                ? null
                : address;
    }

    /** Parses a URL as {@link #of} does, and also accepts port 0, which means any free port. */
    public static @Nullable Address ofListener(String url) {
        Matcher unix = UNIX_URL.matcher(url);
        if (unix.matches()) {
            String path = decodePath(unix.group("path"));
            return path == null ? null : unix(path, unix.group("tls") != null);
        }
        Matcher tcp = TCP_URL.matcher(url);
        if (!tcp.matches()) {
            return null;
        }
        String name = tcp.group("name");
        String host = name != null ? name : ipv6(tcp.group("ipv6"), tcp.group("zone"));
        int port = Integer.parseInt(tcp.group("port"));
        return host == null || port > PORT_MAX
                ? null
                : new Address(
                        InetSocketAddress.createUnresolved(host, port), tcp.group("tls") != null);
    }

    /** Returns null if the encoding is malformed or the path cannot name a file. */
    private static @Nullable String decodePath(String encoded) {
        try {
            String path = URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
            return path.endsWith("/") || path.chars().anyMatch(Character::isISOControl)
                    ? null
                    : path;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static @Nullable String ipv6(String literal, @Nullable String zone) {
        try {
            // In brackets, the text is only parsed and never looked up.
            var _ = InetAddress.getByName("[" + literal + "]");
            return zone == null ? literal : literal + "%" + zone;
        } catch (UnknownHostException malformed) {
            return null;
        }
    }

    /** Returns the path of the Unix domain socket, or null for a host and a port. */
    public @Nullable String socketPath() {
        String host = socket.getHostString();
        return socket.isUnresolved() && host.startsWith(UNIX)
                ? host.substring(UNIX.length())
                : null;
    }

    /** Looks up the host now, which blocks. The result is unresolved if the host is unknown. */
    public Address resolved() {
        return socketPath() != null
                ? this
                : new Address(new InetSocketAddress(host(), socket.getPort()), tls);
    }

    /**
     * Returns the name or IP address that a certificate for this address must have. As in etcd,
     * that of a Unix domain socket is its file name without a trailing {@code :port}.
     */
    public String host() {
        String path = socketPath();
        if (path != null) {
            return path.substring(path.lastIndexOf('/') + 1).replaceFirst(":[^:]*$", "");
        }
        return socket.isUnresolved()
                ? socket.getHostString()
                : socket.getAddress().getHostAddress();
    }

    private static String bracketed(String host) {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    /** {@code host:port} or {@code unix:path}. */
    @Override
    public String toString() {
        return socketPath() != null
                ? socket.getHostString()
                : bracketed(host()) + ":" + socket.getPort();
    }
}

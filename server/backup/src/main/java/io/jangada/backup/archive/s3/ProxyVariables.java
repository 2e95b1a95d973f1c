package io.jangada.backup.archive.s3;

import com.google.common.net.InetAddresses;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses a proxy by {@code HTTP_PROXY}, {@code HTTPS_PROXY} and {@code NO_PROXY}. */
record ProxyVariables(Map<String, String> environment) {
    private static final Pattern NETWORK = Pattern.compile("(.+)/(\\d{1,3})");

    /**
     * Returns null if the variables name no proxy for {@code server}, or Java's own properties do.
     *
     * @throws IllegalArgumentException if the proxy's URL is malformed
     */
    @Nullable URL select(URI server) {
        String name = server.getScheme() + "_proxy";
        String value = variable(name);
        if (value == null
                || System.getProperty(server.getScheme() + ".proxyHost") != null
                || isExempt(server)) {
            return null;
        }
        try {
            URL proxy = new URI(value.contains("://") ? value : "http://" + value).toURL();
            if (proxy.getProtocol().equals("http") && !proxy.getHost().isEmpty()) {
                return proxy;
            }
        } catch (URISyntaxException | MalformedURLException _) {
            // Its message may quote the password.
        }
        throw new IllegalArgumentException(
                name.toUpperCase(Locale.ROOT)
                        + " must be http://HOST:PORT, with any user and password percent-encoded");
    }

    private @Nullable String variable(String name) {
        String value = S3Settings.variable(environment, name);
        return value != null
                ? value
                : S3Settings.variable(environment, name.toUpperCase(Locale.ROOT));
    }

    private boolean isExempt(URI server) {
        String host = normalize(Objects.requireNonNullElse(server.getHost(), ""));
        int defaultPort = server.getScheme().equals("https") ? 443 : 80;
        String withPort = host + ":" + (server.getPort() < 0 ? defaultPort : server.getPort());
        return Stream.of(Objects.requireNonNullElse(variable("no_proxy"), "").split("[,\\s]+"))
                .map(ProxyVariables::normalize)
                .anyMatch(entry ->
                        entry.equals("*")
                                || ("." + host).endsWith("." + entry)
                                || ("." + withPort).endsWith("." + entry)
                                || isInNetwork(host, entry));
    }

    /** Drops the wildcard before a domain, the dot after it, and the brackets of IPv6. */
    private static String normalize(String host) {
        return host.toLowerCase(Locale.ROOT).replaceAll("^\\*?\\.|\\.$|[\\[\\]]", "");
    }

    private static boolean isInNetwork(String host, String entry) {
        Matcher network = NETWORK.matcher(entry);
        if (!network.matches()
                || !InetAddresses.isInetAddress(host)
                || !InetAddresses.isInetAddress(network.group(1))) {
            return false;
        }
        byte[] address = InetAddresses.forString(host).getAddress();
        byte[] base = InetAddresses.forString(network.group(1)).getAddress();
        int hostBits = Byte.SIZE * base.length - Integer.parseInt(network.group(2));
        return address.length == base.length
                && new BigInteger(1, address).xor(new BigInteger(1, base)).bitLength() <= hostBits;
    }
}

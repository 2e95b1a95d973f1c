package io.jangada.standby.etcd;

import com.google.common.net.HostAndPort;

import io.jangada.kv.Key;
import io.jangada.standby.state.KeyText;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * How to reach a source.
 *
 * @param caCertificates null for the JDK's trust store
 * @param certificate null for none, like {@code key}
 * @param user empty for none
 */
public record SourceSettings(
        List<Endpoint> endpoints,
        @Nullable Path caCertificates,
        @Nullable Path certificate,
        @Nullable Path key,
        String user,
        String password) {
    public static final int ENDPOINTS_MAX = 32;

    /** A client URL of the source. */
    public record Endpoint(String host, int port, boolean isTls) {
        private static final int DEFAULT_PORT = 2379;

        /**
         * Parses {@code host:port}, with or without a scheme.
         *
         * @param isTlsByDefault whether to use TLS if there is no scheme
         * @throws IllegalArgumentException if the text is malformed
         */
        public static Endpoint parse(String text, boolean isTlsByDefault) {
            String lower = text.toLowerCase(Locale.ROOT);
            boolean isTls =
                    lower.startsWith("https://")
                            || (isTlsByDefault && !lower.startsWith("http://"));
            String address = text.replaceFirst("(?i)^https?://", "").replaceFirst("/$", "");
            if (address.contains("@")) {
                throw new IllegalArgumentException(
                        "an endpoint must not contain a user or a password");
            }
            try {
                HostAndPort parsed =
                        HostAndPort.fromString(address)
                                .withDefaultPort(DEFAULT_PORT)
                                .requireBracketsForIPv6();
                if (parsed.getHost().matches("[\\w.:-]{1,253}") && parsed.getPort() > 0) {
                    return new Endpoint(parsed.getHost(), parsed.getPort(), isTls);
                }
            } catch (IllegalArgumentException _) {
                // The message below says what is expected.
            }
            throw new IllegalArgumentException(
                    KeyText.quote(Key.of(text))
                            + " is not of the form host:port, http://host:port or"
                            + " https://host:port");
        }

        @Override
        public String toString() {
            return (isTls ? "https://" : "http://") + HostAndPort.fromParts(host, port);
        }
    }

    /** Leaves the password out. */
    @Override
    public String toString() {
        return endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    }
}

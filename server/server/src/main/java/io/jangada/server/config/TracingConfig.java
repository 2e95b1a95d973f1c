package io.jangada.server.config;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/**
 * The settings of OpenTelemetry tracing.
 *
 * @param host the collector's; an IPv6 address has brackets
 * @param instanceId empty if there is none
 * @param samplesPerMillion how many of the calls that belong to no trace start one
 */
public record TracingConfig(
        String host, int port, String serviceName, String instanceId, long samplesPerMillion) {
    public static final long MILLION = 1_000_000;

    /** Returns null if tracing is off. */
    static @Nullable TracingConfig of(Flags flags, List<String> warnings) throws StartupException {
        if (!flags.get(ServerFlags.ENABLE_DISTRIBUTED_TRACING)) {
            return null;
        }
        URI collector = collector(flags.text(ServerFlags.DISTRIBUTED_TRACING_ADDRESS));
        return new TracingConfig(
                collector.getHost(),
                collector.getPort(),
                flags.text(ServerFlags.DISTRIBUTED_TRACING_SERVICE_NAME),
                flags.text(ServerFlags.DISTRIBUTED_TRACING_INSTANCE_ID),
                flags.get(ServerFlags.DISTRIBUTED_TRACING_SAMPLING_RATE, warnings));
    }

    private static URI collector(String address) throws StartupException {
        try {
            URI uri = new URI("//" + address);
            if (address.equals(uri.getHost() + ":" + uri.getPort())
                    && uri.getPort() > 0
                    && uri.getPort() <= 65_535) {
                return uri;
            }
        } catch (URISyntaxException _) {
            // Reported below, without the value, which may be a URL with a password.
        }
        throw new StartupException(
                ServerFlags.DISTRIBUTED_TRACING_ADDRESS
                        + " must be HOST:PORT, without a scheme or underscores");
    }
}

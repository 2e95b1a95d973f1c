package io.jangada.spring;

import io.jangada.embedded.RaftHostBuilder;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.unit.DataSize;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** The host's properties. One that is null leaves the builder's default. */
@ConfigurationProperties(prefix = RaftHostProperties.PREFIX, ignoreUnknownFields = false)
record RaftHostProperties(
        @Nullable Boolean enabled,
        @Nullable String cluster,
        @Nullable String directory,
        @Nullable String address,
        @Nullable String listen,
        RaftNodeProperties.@Nullable PemFiles tls,
        boolean plaintext,
        @Nullable List<String> administrators,
        @Nullable String adminSecret,
        @Nullable Duration electionTimeout,
        @Nullable DataSize memoryBudget) {
    static final String PREFIX = "jangada.host";

    void applyTo(RaftHostBuilder<?> builder) {
        set("cluster", cluster, builder::cluster);
        set(
                "directory",
                directory,
                text -> builder.directory(PropertyValues.path("directory", text)));
        set("address", address, builder::address);
        set("listen", listen, builder::listen);
        set(
                "tls",
                tls,
                files ->
                        builder.tls(
                                PropertyValues.path("authority", files.authority()),
                                PropertyValues.path("certificate", files.certificate()),
                                PropertyValues.path("key", files.key())));
        if (plaintext) {
            builder.plaintext();
        }
        set(
                "administrators",
                administrators,
                names -> builder.administrators(names.toArray(String[]::new)));
        set(
                "admin-secret",
                adminSecret,
                text -> builder.adminSecret(PropertyValues.path("admin-secret", text)));
        set("election-timeout", electionTimeout, builder::electionTimeout);
        set("memory-budget", memoryBudget, size -> builder.memoryBudget(size.toBytes()));
    }

    private static <T> void set(String property, @Nullable T value, Consumer<T> setter) {
        PropertyValues.set(PREFIX + "." + property, value, setter);
    }
}

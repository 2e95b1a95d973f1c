package io.jangada.spring;

import io.jangada.embedded.RaftNodeBuilder;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.unit.DataSize;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The member's properties. One that is null leaves the builder's default. */
@ConfigurationProperties(prefix = RaftNodeProperties.PREFIX, ignoreUnknownFields = false)
record RaftNodeProperties(
        @Nullable Boolean enabled,
        @Nullable String cluster,
        @Nullable Long self,
        @Nullable String directory,
        @Nullable Map<Long, String> members,
        @Nullable List<String> join,
        @Nullable String listen,
        @Nullable PemFiles tls,
        boolean plaintext,
        @Nullable Duration electionTimeout,
        @Nullable Duration requestTimeout,
        @Nullable Duration closeTimeout,
        @Nullable DataSize commandBytesMax) {
    static final String PREFIX = "jangada.node";

    record PemFiles(
            @Nullable String authority, @Nullable String certificate, @Nullable String key) {}

    void applyTo(RaftNodeBuilder<?> builder) {
        set("cluster", cluster, builder::cluster);
        set("self", self, builder::self);
        set(
                "directory",
                directory,
                text -> builder.directory(PropertyValues.path("directory", text)));
        set("members", members, founders -> founders.forEach(builder::member));
        set("join", join, seeds -> seeds.forEach(builder::join));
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
        set("election-timeout", electionTimeout, builder::electionTimeout);
        set("request-timeout", requestTimeout, builder::requestTimeout);
        set("close-timeout", closeTimeout, builder::closeTimeout);
        set("command-bytes-max", commandBytesMax, size -> builder.commandBytesMax(toInt(size)));
    }

    private static <T> void set(String property, @Nullable T value, Consumer<T> setter) {
        PropertyValues.set(PREFIX + "." + property, value, setter);
    }

    private static int toInt(DataSize size) {
        int bytes = (int) size.toBytes();
        if (bytes != size.toBytes()) {
            throw new IllegalArgumentException("the size must be from 1B to 1GB, was " + size);
        }
        return bytes;
    }
}

package io.jangada.spring;

import io.jangada.embedded.RaftNodeBuilder;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.unit.DataSize;

import java.nio.file.Path;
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
        set("directory", directory, text -> builder.directory(path("directory", text)));
        set("members", members, founders -> founders.forEach(builder::member));
        set("join", join, seeds -> seeds.forEach(builder::join));
        set("listen", listen, builder::listen);
        set(
                "tls",
                tls,
                files ->
                        builder.tls(
                                path("authority", files.authority()),
                                path("certificate", files.certificate()),
                                path("key", files.key())));
        if (plaintext) {
            builder.plaintext();
        }
        set("election-timeout", electionTimeout, builder::electionTimeout);
        set("request-timeout", requestTimeout, builder::requestTimeout);
        set("close-timeout", closeTimeout, builder::closeTimeout);
        set("command-bytes-max", commandBytesMax, size -> builder.commandBytesMax(toInt(size)));
    }

    private static <T> void set(String property, @Nullable T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException invalid) {
            throw new MemberStartException(PREFIX + "." + property, invalid);
        }
    }

    private static Path path(String name, @Nullable String text) {
        if (text == null || text.isBlank()) {
            throw new IllegalArgumentException(name + " must be a path, but is missing or empty");
        }
        if (text.contains("${")) {
            // Boot's binder keeps such text, which would become the name of a new, empty directory.
            throw new IllegalArgumentException(name + " has an unresolved placeholder: " + text);
        }
        return Path.of(text);
    }

    private static int toInt(DataSize size) {
        int bytes = (int) size.toBytes();
        if (bytes != size.toBytes()) {
            throw new IllegalArgumentException("the size must be from 1B to 1GB, was " + size);
        }
        return bytes;
    }
}

package io.jangada.embedded.internal.group;

import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftHostBuilder;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;

/**
 * Starts a host on another platform than the system's, which no public method can name. {@link
 * RaftHostBuilder} installs the implementation when it is initialized.
 */
public abstract class HostAccess {
    private static volatile @Nullable HostAccess installed;

    protected HostAccess() {}

    public static void install(HostAccess access) {
        installed = access;
    }

    public static <R> RaftHost<R> start(RaftHostBuilder<R> builder, HostPlatform platform)
            throws IOException {
        return Objects.requireNonNull(installed).startOn(builder, platform);
    }

    protected abstract <R> RaftHost<R> startOn(RaftHostBuilder<R> builder, HostPlatform platform)
            throws IOException;
}

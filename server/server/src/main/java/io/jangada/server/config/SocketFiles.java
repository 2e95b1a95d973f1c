package io.jangada.server.config;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Prepares the path of a Unix domain socket for a listener. */
public final class SocketFiles {
    /** Linux has 108 bytes for the path and its terminator; the JDK leaves one more unused. */
    public static final int PATH_BYTES_MAX = 106;

    private SocketFiles() {}

    /**
     * Removes the socket file that a killed process left at {@code name}. etcd removes whatever is
     * there; this refuses a socket that is in use and a file that holds data.
     */
    static void removeStale(String flag, String name) throws StartupException {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > PATH_BYTES_MAX) {
            throw refusal(
                    flag,
                    name,
                    "the path has %d bytes, the limit is %d; use a shorter one"
                            .formatted(bytes, PATH_BYTES_MAX));
        }
        Path path = ServerConfig.path(flag, name);
        Path directory = path.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw refusal(flag, name, "its directory does not exist; create it");
        }
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try {
            BasicFileAttributes file =
                    Files.readAttributes(
                            path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (file.isDirectory() || (file.isRegularFile() && file.size() > 0)) {
                throw refusal(flag, name, "it exists and is not a socket; use another path");
            }
            if (file.isOther() && isInUse(path)) {
                throw refusal(flag, name, "a process listens there; stop it or use another path");
            }
            Files.delete(path);
        } catch (AccessDeniedException denied) {
            throw refusal(flag, name, "permission to remove the old socket is denied; remove it");
        } catch (IOException failed) {
            throw refusal(flag, name, "the old socket cannot be replaced: " + failed.getMessage());
        }
    }

    private static boolean isInUse(Path socket) throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // A blocking connect would wait for a listener whose backlog is full.
            probe.configureBlocking(false);
            boolean _ = probe.connect(UnixDomainSocketAddress.of(socket));
            return true;
        } catch (ConnectException refused) {
            return false;
        }
    }

    private static StartupException refusal(String flag, String name, String why) {
        return new StartupException("--" + flag + ": cannot listen on socket " + name + ": " + why);
    }
}

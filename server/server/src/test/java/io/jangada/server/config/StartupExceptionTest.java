package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** A refusal to start names the cause and the next step, and no Java class. */
final class StartupExceptionTest {
    @Test
    void failedListenNamesTheSystemError() {
        IOException bind =
                new IOException("Failed to bind", new BindException("Address already in use"));
        assertThat(new StartupException("cannot listen on :1", new UncheckedIOException(bind)))
                .hasMessage(
                        "cannot listen on :1: Address already in use; stop the process that uses"
                                + " the port, or choose another port");
        assertThat(new StartupException("cannot listen on x:1", new UnresolvedAddressException()))
                .hasMessage(
                        "cannot listen on x:1: unresolved address; check the host name and its DNS"
                                + " record");
    }

    @Test
    void fileErrorGivesTheReasonAndAdvice() {
        assertThat(new StartupException("file /a cannot be read", new NoSuchFileException("/a")))
                .hasMessage("file /a cannot be read: no such file or directory; check the path");
        assertThat(
                        new StartupException(
                                "file /a cannot be used", new AccessDeniedException("/a/b")))
                .hasMessageStartingWith("file /a cannot be used: /a/b: permission denied; grant");
    }

    @Test
    void removesTheClassNameOfAQuotedException() {
        assertThat(
                        new StartupException(
                                "the disk failed: " + new IOException("Read-only file system")))
                .hasMessage(
                        "the disk failed: Read-only file system; mount the file system"
                                + " read-write");
    }
}

package io.jangada.server.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;

@EnabledOnOs(OS.LINUX)
final class NotifySocketTest {
    @TempDir Path folder;

    @Test
    void sendsToSocketFile() throws Exception {
        String path = folder.resolve("notify").toString();
        assertDelivered(path, path);
    }

    @Test
    void sendsToAbstractSocket() throws Exception {
        String name = "jangada-test-" + UUID.randomUUID();
        assertDelivered("@" + name, "\0" + name);
    }

    private static void assertDelivered(String name, String boundName) throws Exception {
        Epoll.ensureAvailability();
        Socket receiver = Socket.newSocketDomainDgram();
        try {
            receiver.bind(new DomainSocketAddress(boundName));
            NotifySocket.send(name, "READY=1\nSTATUS=né");
            ByteBuffer buffer = ByteBuffer.allocateDirect(100);
            buffer.limit(receiver.read(buffer, 0, buffer.capacity()));
            assertThat(UTF_8.decode(buffer).toString()).isEqualTo("READY=1\nSTATUS=né");
        } finally {
            receiver.close();
        }
    }

    @Test
    void namesTheCauseOfAFailure() {
        assertThatIOException()
                .isThrownBy(() -> NotifySocket.send(folder + "/absent", "READY=1"))
                .withMessage("No such file or directory");
        assertThatIOException()
                .isThrownBy(() -> NotifySocket.send("relative", "READY=1"))
                .withMessage("the name must start with / or @");
        assertThatIOException()
                .isThrownBy(() -> NotifySocket.send(folder + "/" + "n".repeat(107), "READY=1"))
                .withMessage("the name is longer than 107 bytes");
    }
}

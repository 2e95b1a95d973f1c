package io.jangada.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.jangada.frontend.http.codec.ConnectionLimits;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpResponseStatus;

import jdk.net.ExtendedSocketOptions;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/** The options of real sockets. */
final class ClientSocketTest {
    private static @Nullable Integer keepaliveSeconds(Channel socket) {
        return socket instanceof EpollSocketChannel epoll
                ? Integer.valueOf(epoll.config().getTcpKeepIdle())
                : socket.config()
                        .getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE));
    }

    @Test
    void acceptedSocketIsProbedAndMayBeHalfClosed() throws IOException {
        HttpHandler handler =
                exchange -> {
                    Channel socket = exchange.connection.channel;
                    String options =
                            keepaliveSeconds(socket)
                                    + " "
                                    + socket.config().getOption(ChannelOption.ALLOW_HALF_CLOSURE);
                    exchange.respond(HttpResponseStatus.OK, HttpExchange.TEXT, options);
                };
        try (HttpServer server =
                        TestHttpServer.start(
                                new HttpServer.Settings(
                                        1, 1, Duration.ZERO, ConnectionSteering.NONE),
                                handler);
                Socket client = new Socket()) {
            client.connect(server.addresses().getFirst());
            client.setSoTimeout(60_000);
            client.getOutputStream().write(TestConnection.get("/").getBytes(US_ASCII));
            client.shutdownOutput();
            assertThat(client.getInputStream()).asString(US_ASCII).endsWith("\r\n30 true");
        }
    }

    @Test
    void socketIsProbedWithoutEpoll() {
        NioSocketChannel socket = new NioSocketChannel();
        try {
            ConnectionLimits.enableKeepalive(socket);
            assertThat(socket.config().isKeepAlive()).isTrue();
            assertThat(keepaliveSeconds(socket)).isEqualTo(30);
        } finally {
            socket.unsafe().closeForcibly();
        }
    }
}

package io.jangada.e2e.routes;

import com.google.protobuf.ByteString;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Makes one {@link RouteCall} over HTTP/1.1 or a WebSocket, on threads of its own. */
final class Http1RouteConnection implements AutoCloseable {
    private static final int PIPELINED_REQUESTS = 8;
    private static final int ERROR_BYTES_MAX = 160;

    private final Socket socket = new Socket();
    private final RouteCall call;

    Http1RouteConnection(InetSocketAddress member, RouteCall call) {
        this.call = call;
        Thread.startVirtualThread(() -> {
            try {
                if (call.behavior() == RouteCall.Behavior.NEVER_READS) {
                    socket.setReceiveBufferSize(4096);
                }
                // Otherwise the kernel would go on sending after the close.
                socket.setSoLinger(call.behavior() == RouteCall.Behavior.WITHHOLDS_LAST_BYTE, 0);
                socket.connect(member);
                DataInputStream in =
                        new DataInputStream(new BufferedInputStream(socket.getInputStream()));
                if (call.route().transport() == Route.Transport.WEBSOCKET) {
                    callOverWebSocket(in);
                } else {
                    callOverHttp(in);
                }
            } catch (IOException _) {
                call.outcome().complete(RouteCall.CUT_OFF);
            }
        });
    }

    private void callOverHttp(DataInputStream in) throws IOException {
        String length = "Content-Length: " + call.body().size();
        if (call.behavior() == RouteCall.Behavior.NEVER_READS) {
            send(RequestEncoding.repeat(head(length).concat(call.body()), PIPELINED_REQUESTS));
            return;
        }
        send(head(length, "Connection: close").concat(call.sentBody()));
        String status = readStatus(in);
        if (!status.equals("200")) {
            call.outcome().complete("HTTP " + status + " " + readText(in, ERROR_BYTES_MAX));
            return;
        }
        if (call.route().streamsResponses()) {
            in.skipNBytes(1);
        } else {
            in.transferTo(OutputStream.nullOutputStream());
        }
        call.outcome().complete(RouteCall.OK);
    }

    private void callOverWebSocket(DataInputStream in) throws IOException {
        send(
                head(
                        "Connection: Upgrade",
                        "Upgrade: websocket",
                        "Sec-WebSocket-Version: 13",
                        "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=="));
        String status = readStatus(in);
        if (!status.equals("101")) {
            call.outcome().complete("HTTP " + status);
            return;
        }
        send(call.sentBody());
        if (call.behavior() != RouteCall.Behavior.NEVER_READS) {
            call.outcome().complete(readMessage(in));
        }
    }

    private static String readMessage(DataInputStream in) throws IOException {
        String outcome = RouteCall.CUT_OFF;
        while (true) {
            int first = in.readUnsignedByte();
            int second = in.readUnsignedByte();
            long length =
                    switch (second) {
                        case 126 -> in.readUnsignedShort();
                        case 127 -> in.readLong();
                        default -> second;
                    };
            String start = readText(in, (int) Math.min(length, ERROR_BYTES_MAX));
            in.skipNBytes(length - start.length());
            int opcode = first & 0x0f;
            if (opcode == 1) {
                outcome = start.matches("(?s)\\{\"(error|message)\".*") ? start : RouteCall.OK;
            }
            if (opcode <= 1 && (first & 0x80) != 0) {
                return outcome;
            }
        }
    }

    private ByteString head(String... headers) {
        return ByteString.copyFromUtf8(
                call.route().transport().httpMethod()
                        + " "
                        + call.route().path()
                        + " HTTP/1.1\r\nHost: localhost\r\n"
                        + String.join("\r\n", headers)
                        + "\r\n\r\n");
    }

    /** Does not wait, since the member may respond before it has read everything. */
    private void send(ByteString bytes) {
        Thread.startVirtualThread(() -> {
            try {
                OutputStream out = new BufferedOutputStream(socket.getOutputStream());
                bytes.writeTo(out);
                out.flush();
            } catch (IOException _) {
                // The reader reports how the call has ended.
            }
        });
    }

    private static String readStatus(DataInputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            head.append((char) in.readUnsignedByte());
        }
        return head.toString().split(" ", 3)[1];
    }

    private static String readText(InputStream in, int bytesMax) throws IOException {
        return new String(in.readNBytes(bytesMax), StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}

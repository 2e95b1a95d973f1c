package io.jangada.server.training;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The HTTP/1 requests to one member in the {@link Training} run. It uses a plain socket, so that no
 * HTTP client enters the cache.
 */
record TrainingHttpClient(int port) {
    private static final String GATEWAY_TXN =
            """
            {"compare": [{"key": "YQ==", "target": "CREATE", "create_revision": "0"}],
             "success": [{"request_put": {"key": "YQ==", "value": "YQ==", "lease": "1"}}],
             "failure": [{"request_range": {"key": "YQ=="}}]}\
            """;

    /** Sends a request as a monitoring system does, and returns whether it has succeeded. */
    boolean probe(String path) {
        try {
            return send("GET", path, "");
        } catch (IOException _) {
            return false;
        }
    }

    /** Makes the calls of a client of the JSON gateway, such as Patroni. */
    void callGateway() throws IOException {
        post("cluster/member/list", "{}");
        post("lease/grant", "{\"ID\": 1, \"TTL\": 60}");
        post("lease/keepalive", "{\"ID\": 1}");
        post("kv/txn", GATEWAY_TXN);
        post("kv/put", "{\"key\": \"YQ==\", \"value\": \"YQ==\"}");
        post("kv/range", "{\"key\": \"YQ==\", \"range_end\": \"Yg==\"}");
        post("watch", "{\"create_request\": {\"key\": \"YQ==\", \"start_revision\": 1}}");
        post("kv/deleterange", "{\"key\": \"YQ==\"}");
    }

    private void post(String call, String json) throws IOException {
        if (!send("POST", "/v3/" + call, json)) {
            throw new IOException("the training's JSON call " + call + " failed");
        }
    }

    /** Returns whether the status is 200. It does not wait for the end of the response. */
    private boolean send(String method, String path, String body) throws IOException {
        String request =
                String.join(
                        "\r\n",
                        method + " " + path + " HTTP/1.1",
                        "Host: " + Training.HOST,
                        "Grpc-Metadata-Hasleader: true",
                        "Content-Length: " + body.length(),
                        "",
                        body);

        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(Training.HOST), port));
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            byte[] ok = "HTTP/1.1 200".getBytes(StandardCharsets.US_ASCII);
            return Arrays.equals(socket.getInputStream().readNBytes(ok.length), ok);
        }
    }
}

package io.jangada.playground.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.jangada.playground.file.StepFile;
import io.jangada.playground.file.StepFiles;
import io.jangada.web.SecurityHeaders;
import io.jangada.web.WebAsset;
import io.jangada.web.WebAssets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/** Serves the page and its requests on 127.0.0.1, to that page only. */
public final class PlaygroundServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(PlaygroundServer.class.getName());
    private static final int THREADS = 4;
    private static final int JSON_BYTES_MAX = 64 << 10;
    private static final String JSON = "application/json";
    private static final String STATIC = "/static/";
    private static final Gson GSON = new GsonBuilder().serializeNulls().create();

    /**
     * Any other name could be a site's own, pointed at this machine. A tunnel may change the port.
     */
    private static final Pattern LOCAL_HOST =
            Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:[0-9]{1,5})?");

    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final WebAssets assets = WebAssets.playground();
    private final Api api;

    private PlaygroundServer(HttpServer server, Api api) {
        this.server = server;
        this.api = api;
    }

    /**
     * Starts a server.
     *
     * @param port 0 for any free port
     * @param file the file that the page shows first, or null
     */
    public static PlaygroundServer start(int port, @Nullable StepFile file) throws IOException {
        // The JDK's server takes its limits only from system properties. Times are in seconds.
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "60");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "60");
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "128");
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        HttpServer http = HttpServer.create(new InetSocketAddress(loopback, port), 0);
        PlaygroundServer started = new PlaygroundServer(http, new Api(file));
        http.setExecutor(started.threads);
        http.createContext("/", started::handle);
        http.start();
        return started;
    }

    /** Returns the address of the page. */
    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            SecurityHeaders.forEach(exchange.getResponseHeaders()::set);
            exchange.getResponseHeaders().set("cache-control", "no-cache");
            try {
                checkSender(exchange.getRequestHeaders());
                route(exchange);
            } catch (RefusedRequest refused) {
                sendError(exchange, refused.status(), String.valueOf(refused.getMessage()));
            } catch (IllegalArgumentException invalid) {
                sendError(exchange, 400, String.valueOf(invalid.getMessage()));
            } catch (RuntimeException failure) {
                LOG.log(
                        Level.ERROR,
                        "the request for " + exchange.getRequestURI().getRawPath() + " failed",
                        failure);
                sendError(exchange, 500, "the playground failed; its output has the cause");
            }
        }
    }

    private static void checkSender(Headers headers) throws RefusedRequest {
        String host = headers.getFirst("host");
        if (host == null || !LOCAL_HOST.matcher(host).matches()) {
            throw new RefusedRequest(403, "open the playground as 127.0.0.1 or localhost");
        }
        String origin = headers.getFirst("origin");
        if (origin != null && !origin.equals("http://" + host)) {
            throw new RefusedRequest(403, "the playground responds only to its own page");
        }
    }

    private void route(HttpExchange exchange) throws IOException, RefusedRequest {
        String path = String.valueOf(exchange.getRequestURI().getRawPath());
        switch (exchange.getRequestMethod() + " " + path) {
            case "GET /" -> sendAsset(exchange, assets.page());
            case "GET /api/session" -> sendJson(exchange, 200, api.session());
            case "POST /api/run" -> sendJson(exchange, 200, api.runWindow(readJson(exchange)));
            case "POST /api/file" -> sendJson(exchange, 200, api.fileWindow(readJson(exchange)));
            case "POST /api/open" -> {
                byte[] file = readBody(exchange, "application/octet-stream", StepFiles.BYTES_MAX);
                sendJson(exchange, 200, api.open(file));
            }
            default -> {
                if (!exchange.getRequestMethod().equals("GET") || !path.startsWith(STATIC)) {
                    throw new RefusedRequest(404, "no such page or request");
                }
                sendAsset(
                        exchange,
                        assets.find(path.substring(STATIC.length()))
                                .orElseThrow(() -> new RefusedRequest(404, "no such file")));
            }
        }
    }

    private static JsonObject readJson(HttpExchange exchange) throws IOException, RefusedRequest {
        String body = new String(readBody(exchange, JSON, JSON_BYTES_MAX), UTF_8);
        try {
            return JsonParser.parseString(body).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException _) {
            // Gson throws the latter for a value that is not an object.
            throw new RefusedRequest(400, "the request is not a JSON object");
        }
    }

    /** A form on another site cannot send either of the content types that this server takes. */
    private static byte[] readBody(HttpExchange exchange, String contentType, int bytesMax)
            throws IOException, RefusedRequest {
        if (!contentType.equals(exchange.getRequestHeaders().getFirst("content-type"))) {
            throw new RefusedRequest(415, "the content type must be " + contentType);
        }
        byte[] body = exchange.getRequestBody().readNBytes(bytesMax + 1);
        if (body.length > bytesMax) {
            throw new RefusedRequest(413, "the request is larger than " + bytesMax + " bytes");
        }
        return body;
    }

    private static void sendAsset(HttpExchange exchange, WebAsset asset) throws IOException {
        ByteBuffer content = asset.content();
        byte[] bytes = new byte[content.remaining()];
        content.get(bytes);
        send(exchange, 200, asset.contentType(), bytes);
    }

    private static void sendError(HttpExchange exchange, int status, String message)
            throws IOException {
        sendJson(exchange, status, Map.of("error", message));
    }

    private static void sendJson(HttpExchange exchange, int status, Object value)
            throws IOException {
        send(exchange, status, JSON, GSON.toJson(value).getBytes(UTF_8));
    }

    private static void send(HttpExchange exchange, int status, String contentType, byte[] body)
            throws IOException {
        exchange.getResponseHeaders().set("content-type", contentType);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}

package io.jangada.server.console;

import io.jangada.frontend.http.HttpExchange;
import io.jangada.web.WebAsset;
import io.jangada.web.WebAssets;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.concurrent.Future;

import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * Serves the console's page, scripts and styles. Each request reads its file from the jar on the
 * blocking executor, so nothing stays in memory. Browsers revalidate their copies by ETag.
 */
final class StaticFiles {
    private static final System.Logger LOG = System.getLogger(StaticFiles.class.getName());

    /** One page load requests about forty files. */
    private static final int QUEUED_READS_MAX = 512;

    private final Semaphore queueSlots = new Semaphore(QUEUED_READS_MAX);

    /**
     * @param path the file's path for {@link WebAssets#find}
     */
    void serve(HttpExchange exchange, String path) {
        if (!exchange.method().equals("GET") && !exchange.method().equals("HEAD")) {
            exchange.addResponseHeader(HttpHeaderNames.ALLOW, "GET, HEAD");
            exchange.respond(HttpResponseStatus.METHOD_NOT_ALLOWED);
        } else if (queueSlots.tryAcquire()) {
            exchange.blockingExecutor().execute(() -> read(exchange, path));
        } else {
            exchange.respond(HttpResponseStatus.SERVICE_UNAVAILABLE);
        }
    }

    private void read(HttpExchange exchange, String path) {
        try {
            WebAssets.console()
                    .find(path)
                    .ifPresentOrElse(
                            file -> sendWhenReserved(exchange, path, file),
                            () -> exchange.respond(HttpResponseStatus.NOT_FOUND));
        } catch (RuntimeException fault) {
            LOG.log(Level.ERROR, "cannot read a file of the console", fault);
            exchange.respond(HttpResponseStatus.INTERNAL_SERVER_ERROR);
        } finally {
            queueSlots.release();
        }
    }

    private void sendWhenReserved(HttpExchange exchange, String path, WebAsset file) {
        if (exchange.reserveResponseOrRetry(
                file.content().remaining(), () -> serve(exchange, path))) {
            exchange.runInOrder(() -> send(exchange, file));
        }
    }

    private static void send(HttpExchange exchange, WebAsset file) {
        boolean unchanged = file.etag().equals(exchange.header(HttpHeaderNames.IF_NONE_MATCH));
        HttpResponseStatus status =
                unchanged ? HttpResponseStatus.NOT_MODIFIED : HttpResponseStatus.OK;
        Http2Headers headers =
                new DefaultHttp2Headers()
                        .status(status.codeAsText())
                        .add(HttpHeaderNames.ETAG, file.etag())
                        .add(HttpHeaderNames.CACHE_CONTROL, "no-cache");
        if (unchanged) {
            exchange.writeHeaders(headers, true);
            return;
        }
        ByteBuffer content = file.content();
        headers.add(HttpHeaderNames.CONTENT_TYPE, file.contentType())
                .addInt(HttpHeaderNames.CONTENT_LENGTH, content.remaining());
        exchange.writeHeaders(headers, false);
        Future<?> _ = exchange.writeData(Unpooled.wrappedBuffer(content), true);
    }
}

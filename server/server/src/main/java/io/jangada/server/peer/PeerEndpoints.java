package io.jangada.server.peer;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

import io.jangada.frontend.BrowserGuard;
import io.jangada.frontend.RequestSender;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.server.etcd.state.ReportedVersions;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The paths {@code /version} and {@code /members} of the peer port, in etcd's format. Thread-safe.
 */
public final class PeerEndpoints {
    private static final String JSON = "application/json";

    private final long clusterId;
    private volatile BrowserGuard guard = BrowserGuard.DEFAULT;
    final MemoryAccount memory;
    private volatile @Nullable MemberView members;

    public PeerEndpoints(long clusterId, MemoryAccount memory) {
        this.clusterId = clusterId;
        this.memory = memory;
    }

    /** Must be called before the port is open. */
    public void guardWith(BrowserGuard browsers) {
        guard = browsers;
    }

    /** Connects the cluster's state, which exists only after the port is open. */
    public void readClusterFrom(MemberView view) {
        members = view;
    }

    FullHttpResponse respondTo(HttpRequest request, Channel connection) {
        if (request.decoderResult().isFailure()) {
            return error(HttpResponseStatus.BAD_REQUEST);
        }
        BrowserGuard.Refusal refused = guard.check(RequestSender.of(request, connection));
        if (refused != null) {
            return response(refused.status(), "text/plain; charset=utf-8", refused.text());
        }
        String path = new QueryStringDecoder(request.uri()).rawPath();
        if (!path.equals("/version") && !path.equals("/members")) {
            return error(HttpResponseStatus.NOT_FOUND);
        }
        if (!request.method().equals(HttpMethod.GET)) {
            FullHttpResponse refusal = error(HttpResponseStatus.METHOD_NOT_ALLOWED);
            refusal.headers().set(HttpHeaderNames.ALLOW, "GET");
            return refusal;
        }
        return path.equals("/version")
                ? response(HttpResponseStatus.OK, JSON, ReportedVersions.JSON)
                : listMembers();
    }

    private FullHttpResponse listMembers() {
        MemberView view = members;
        if (view == null) {
            return error(HttpResponseStatus.SERVICE_UNAVAILABLE);
        }
        JsonArray list = new JsonArray();
        view.entries().forEach(member -> list.add(toJson(member)));
        FullHttpResponse response = response(HttpResponseStatus.OK, JSON, list + "\n");
        response.headers().set("X-Etcd-Cluster-Id", Long.toHexString(clusterId));
        return response;
    }

    private static JsonObject toJson(MemberView.MemberInfo member) {
        JsonObject json = new JsonObject();
        json.addProperty("id", new BigInteger(Long.toUnsignedString(member.id().value())));
        json.add("peerURLs", toJson(member.peerUrls()));
        if (!member.voting()) {
            json.addProperty("isLearner", true);
        }
        if (member.isStarted()) {
            json.addProperty("name", member.name());
        }
        if (!member.clientUrls().isEmpty()) {
            json.add("clientURLs", toJson(member.clientUrls()));
        }
        return json;
    }

    private static JsonArray toJson(List<String> urls) {
        JsonArray json = new JsonArray();
        urls.forEach(json::add);
        return json;
    }

    static FullHttpResponse error(HttpResponseStatus status) {
        return response(status, "text/plain; charset=utf-8", status.reasonPhrase() + "\n");
    }

    private static FullHttpResponse response(HttpResponseStatus status, String type, String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, type)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
        return response;
    }
}
